package example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.testing.HoldfastExtension;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(HoldfastExtension.class)
class ExactlyOnceTest {
    @Test
    void shouldWriteEachInvoiceOnceOverARestart(HoldfastClient client) {
        prepare(client, Transfer.ORDERS, Transfer.INVOICES);
        assertThrows(IllegalStateException.class, () -> {
            try (Transfer failing = new Transfer(client, "1", ExactlyOnceTest::failAtTheLast)) {
                while (true) {
                    failing.step();
                }
            }
        });

        try (Transfer restarted = new Transfer(client, "1", order -> "invoice " + order)) {
            while (!values(client, Transfer.INVOICES).contains("invoice c")) {
                restarted.step();
            }
        }

        assertEquals(List.of("invoice a", "invoice b", "invoice c"), values(client, Transfer.INVOICES));
    }

    private static String failAtTheLast(String order) {
        if (order.equals("c")) {
            throw new IllegalStateException("out of paper");
        }
        return "invoice " + order;
    }

    @Test
    void shouldWriteNoReceiptForAFailedAttempt(HoldfastClient client) throws Exception {
        prepare(client, Cashier.PAYMENTS, Cashier.RECEIPTS);
        AtomicBoolean first = new AtomicBoolean(true);
        Cashier cashier = new Cashier(client, "1", payment -> {
            if (first.getAndSet(false)) {
                throw new IllegalStateException("the bank is down");
            }
        });
        List<String> receipts = List.of("paid a", "paid b", "paid c");

        try (cashier) {
            while (!values(client, Cashier.RECEIPTS).containsAll(receipts)) {
                Thread.sleep(100);
            }
        }

        assertEquals(
                receipts, values(client, Cashier.RECEIPTS).stream().sorted().toList());
    }

    private static void prepare(HoldfastClient client, String input, String output) {
        client.topics().create(input, 1, 1);
        client.topics().create(output, 1, 1);
        try (Producer producer = client.newProducer()) {
            List.of("a", "b", "c")
                    .forEach(value -> producer.send(ProducerRecord.of(input, null, value.getBytes(UTF_8))));
        }
    }

    private static List<String> values(HoldfastClient client, String topic) {
        List<String> values = new ArrayList<>();
        try (Reader reader = client.newReader(ReaderSettings.of(topic))) {
            reader.forEach(record -> values.add(new String(record.value(), UTF_8)));
        }
        return values;
    }
}
