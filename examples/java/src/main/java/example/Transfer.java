package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.client.GroupConsumer;
import io.holdfast.client.GroupConsumerSettings;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

/** Turns each order into exactly one invoice, also if this program is killed and restarted. Both topics must exist. */
public final class Transfer implements AutoCloseable {
    public static final String ORDERS = "orders";
    public static final String INVOICES = "invoices";

    private static final System.Logger LOG = System.getLogger(Transfer.class.getName());

    private final Producer producer;
    private final GroupConsumer consumer;
    private final UnaryOperator<String> invoicing;

    /**
     * @param instance differs for each running copy of this program, and stays the same when a copy restarts
     * @param invoicing makes the invoice of an order. It can be called more than once for an order
     */
    public Transfer(HoldfastClient client, String instance, UnaryOperator<String> invoicing) {
        this.invoicing = invoicing;
        producer = client.newTransactionalProducer("transfer-" + instance);
        consumer = client.newGroupConsumer(GroupConsumerSettings.builder("transfer", ORDERS)
                .commitEvery(Duration.ZERO) // only transactions commit
                .build());
    }

    /** Transfers the next orders, if there are any. Call it in a loop. */
    public void step() {
        try {
            transfer(consumer.poll(Duration.ofSeconds(1)));
        } catch (HoldfastException e) {
            if (!Transaction.canContinueAfter(e)) {
                throw e;
            }
            LOG.log(System.Logger.Level.WARNING, "the next poll returns the orders that are not committed", e);
        }
    }

    private void transfer(List<ReceivedRecord> orders) {
        try (Transaction transaction = producer.beginTransaction()) {
            for (ReceivedRecord order : orders) {
                String invoice = invoicing.apply(new String(order.value(), UTF_8));
                transaction.send(ProducerRecord.of(INVOICES, order.key(), invoice.getBytes(UTF_8)));
            }
            transaction.commitOffsets(consumer);
            transaction.commit();
        }
    }

    @Override
    public void close() {
        producer.close();
        consumer.close();
    }
}
