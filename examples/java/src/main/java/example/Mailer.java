package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueSettings;
import io.holdfast.client.QueueWorker;
import java.util.function.Consumer;

/** Sends welcome mails in the background. A mail is tried until it is sent, also if this program restarts. */
public final class Mailer implements AutoCloseable {
    /** Must exist. */
    public static final String TOPIC = "welcome-mails";

    private static final int THREADS = 4;

    private final Producer producer;
    private final QueueWorker worker;

    /** @param mailServer sends a mail to an address. If it throws an exception, the mail is tried again later */
    public Mailer(HoldfastClient client, Consumer<String> mailServer) {
        producer = client.newProducer();
        worker = client.newQueueWorker(
                QueueSettings.of(TOPIC, "mailer"),
                THREADS,
                record -> mailServer.accept(new String(record.value(), UTF_8)));
    }

    /** Returns when the job is on the disks of a majority. */
    public void welcome(String address) {
        producer.send(ProducerRecord.of(TOPIC, null, address.getBytes(UTF_8))).join();
    }

    @Override
    public void close() {
        worker.close();
        producer.close();
    }
}
