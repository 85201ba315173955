package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueSettings;
import io.holdfast.client.QueueWorker;
import io.holdfast.client.TransactionSettings;
import java.util.function.Consumer;

/** Writes exactly one receipt for each payment, also if this program is killed and restarted. Both topics must exist. */
public final class Cashier implements AutoCloseable {
    public static final String PAYMENTS = "payments";
    public static final String RECEIPTS = "receipts";

    private static final int THREADS = 4;

    private final QueueWorker worker;

    /**
     * @param instance differs for each running copy of this program, and stays the same when a copy restarts
     * @param check if it throws an exception, nobody sees the receipt, and the payment is tried again later
     */
    public Cashier(HoldfastClient client, String instance, Consumer<String> check) {
        worker = client.newTransactionalWorker(
                QueueSettings.of(PAYMENTS, "cashier"),
                TransactionSettings.of("cashier-" + instance),
                THREADS,
                (record, results) -> {
                    String payment = new String(record.value(), UTF_8);
                    results.send(ProducerRecord.of(RECEIPTS, record.key(), ("paid " + payment).getBytes(UTF_8)));
                    check.accept(payment);
                });
    }

    @Override
    public void close() {
        worker.close();
    }
}
