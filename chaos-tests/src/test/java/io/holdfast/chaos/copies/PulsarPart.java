package io.holdfast.chaos.copies;

import static io.holdfast.chaos.TestCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.workload.PulsarCommand;
import io.holdfast.chaos.workload.PulsarSocket;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.pulsar.common.api.proto.BaseCommand.Type;

/** A partitioned topic of Pulsar with deduplication, and a subscription that has acknowledged some of its messages. */
final class PulsarPart implements Part {
    private static final String TOPIC = Site.PRIVATE + "pulsar";
    private static final String PARTITION = TOPIC + "-partition-0";
    private static final String WORKERS = "workers";
    private static final long PRODUCER = 1;

    private final List<String> unacknowledged = new ArrayList<>();
    private long lastNumber = -1;

    @Override
    public Set<String> components() {
        return Set.of("ProducerTable");
    }

    @Override
    public int weight() {
        return 2;
    }

    @Override
    public void change(Step step) throws IOException {
        step.say("send two messages of Pulsar twice, and acknowledge one");
        if (lastNumber < 0) {
            step.source()
                    .run("topic create " + TOPIC
                            + " --partitions 1 --partitioned --deduplicate --settled interest --keep-settled-for "
                            + ClockPart.AGE.toMinutes() + "m");
        }
        try (PulsarSocket socket = new PulsarSocket(address(step.source()), PATIENCE)) {
            assertThat(openProducer(socket)).isEqualTo(lastNumber);
            sendTwice(socket, step.unique("first"));
            sendTwice(socket, step.unique("second"));
            socket.ask(PulsarCommand.closeProducer(PRODUCER)).expect(Type.SUCCESS);
            acknowledgeOne(socket, socket.subscribe(PARTITION, WORKERS));
        }
    }

    @Override
    public void use(Site copy) throws IOException {
        if (lastNumber < 0) {
            return;
        }
        try (PulsarSocket socket = new PulsarSocket(address(copy), PATIENCE)) {
            assertThat(openProducer(socket)).isEqualTo(lastNumber);
            socket.ask(PulsarCommand.send(PRODUCER, lastNumber, "repeated")).expect(Type.SEND_RECEIPT);
            sendTwice(socket, "new");
            sendTwice(socket, "last");
            long consumer = socket.subscribe(PARTITION, WORKERS);
            while (!unacknowledged.isEmpty()) {
                acknowledgeOne(socket, consumer);
            }
        }
    }

    private static String address(Site site) {
        return site.cluster().pulsarAddress(Site.ENTRY_NODE);
    }

    private static long openProducer(PulsarSocket socket) throws IOException {
        return socket.ask(PulsarCommand.producer(PRODUCER, PARTITION, "shop"))
                .expect(Type.PRODUCER_SUCCESS)
                .command()
                .getProducerSuccess()
                .getLastSequenceId();
    }

    private void sendTwice(PulsarSocket socket, String body) throws IOException {
        lastNumber += 10;
        socket.ask(PulsarCommand.send(PRODUCER, lastNumber, body)).expect(Type.SEND_RECEIPT);
        socket.ask(PulsarCommand.send(PRODUCER, lastNumber, body)).expect(Type.SEND_RECEIPT);
        unacknowledged.add(body);
    }

    private void acknowledgeOne(PulsarSocket socket, long consumer) throws IOException {
        PulsarCommand message = socket.ask(PulsarCommand.flow(consumer, 1)).expect(Type.MESSAGE);
        assertThat(unacknowledged.remove(message.body()))
                .as("%s was unacknowledged", message.body())
                .isTrue();
        PulsarCommand acknowledgement = message.acknowledgement();
        acknowledgement.command().getAck().setRequestId(3);
        assertThat(socket.ask(acknowledgement)
                        .expect(Type.ACK_RESPONSE)
                        .command()
                        .getAckResponse()
                        .hasError())
                .isFalse();
    }
}
