package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.QueueLeases;
import io.holdfast.client.Transaction;
import io.holdfast.client.TransactionSettings;
import io.holdfast.testing.EmbeddedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

class TransactionCommandTest {
    private static final String ID = "-shop/1 \u001b[2J";

    private static EmbeddedNode node;

    @BeforeAll
    static void start() {
        node = EmbeddedNode.start();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static String[] transaction(String command, String... more) {
        List<String> words = new ArrayList<>(List.of("transaction", command, "-a", node.address()));
        words.addAll(List.of(more));
        return words.toArray(String[]::new);
    }

    private static String topic() {
        return CommandRun.output("topic", "describe", "orders", "-a", node.address());
    }

    @Test
    void shouldFindAndAbortTheTransactionThatHoldsReadersBack() throws Exception {
        try (HoldfastClient client = node.connect()) {
            client.topics().create("orders", 1, 1);
            client.newTransactionalProducer("unused");
            Producer producer = client.newTransactionalProducer(
                    new TransactionSettings(ID, Duration.ofMinutes(15)), ProducerSettings.DEFAULT);
            Transaction open = producer.beginTransaction();
            open.send(ProducerRecord.of("orders", null, new byte[1])).join();

            assertThat(topic()).contains("partition 0: readers stop at the stable offset 0 of 1", "'-shop/1 ");
            assertThat(CommandRun.output(transaction("list")))
                    .containsPattern("-shop/1 \\S+ +open +\\d+ +\\S+ +15m +1 +-\n")
                    .containsPattern("unused +idle")
                    .doesNotContain("\u001b");
            assertThat(CommandRun.output(transaction("list", "--active", "-o", "json")))
                    .hasLineCount(1);
            assertThat(CommandRun.output(transaction("describe", "--", ID)))
                    .contains("is open", "  partition orders/0\n")
                    .doesNotContain("\u001b");
            JsonNode described =
                    new ObjectMapper().readTree(CommandRun.output(transaction("describe", "-o", "json", "--", ID)));
            assertThat(described.get("id").asString()).isEqualTo(ID);
            assertThat(described.at("/partitions/0/topic").asString()).isEqualTo("orders");
            long number = described.get("number").asLong();

            assertThat(CommandRun.output(transaction("abort", "--plan", "--", ID)))
                    .contains("would abort transaction " + number, "orders/0");
            CommandRun other = CommandRun.of(transaction("abort", "--number", "" + (number + 1), "--", ID));
            assertThat(other.code()).isEqualTo(1);
            assertThat(other.err()).contains("is not open");
            assertThat(CommandRun.output(transaction("abort", "--number", "" + number, "--", ID)))
                    .startsWith("aborted");

            assertThatThrownBy(open::commit)
                    .isInstanceOfSatisfying(
                            HoldfastException.class,
                            failure -> assertThat(failure.reason()).isEqualTo(ErrorReason.TRANSACTION_EXPIRED));
            while (topic().contains("readers stop")) {
                Thread.sleep(20);
            }
            assertThat(CommandRun.of(transaction("abort", "unused")).code()).isEqualTo(1);
            assertThat(CommandRun.output("topic", "list", "-a", node.address())).doesNotContain("__holdfast");
        }
    }

    @Test
    void shouldExplainWhichTransactionHoldsARecordBack() {
        ProducerRecord job = ProducerRecord.of("jobs", null, new byte[1]);
        try (HoldfastClient client = node.connect()) {
            client.topics().create("jobs", 1, 1);
            Producer plain = client.newProducer();
            plain.send(job).join();
            QueueLeases leases = client.queueLeases("jobs", "work", "me");
            List<QueueLeases.Leased> leased = List.of();
            while (leased.isEmpty()) {
                leased = leases.poll(1, Duration.ofSeconds(1), Duration.ofMinutes(10));
            }
            Transaction open = client.newTransactionalProducer(
                            new TransactionSettings("cashier", Duration.ofMinutes(15)), ProducerSettings.DEFAULT)
                    .beginTransaction();
            open.accept(leases, List.of(leased.get(0).lease()));
            open.send(job).join();
            plain.send(job).join();

            assertThat(explain(0))
                    .startsWith("group work: leased, delivered 1 times, failed 0, held back by transaction cashier\n")
                    .contains("Member 'me' has accepted it in transaction 'cashier'");
            assertThat(explain(1))
                    .startsWith("group work: not written, held back by transaction cashier\n")
                    .contains("Transaction 'cashier' wrote the record");
            assertThat(explain(2))
                    .startsWith("group work: ready, held back by transaction cashier\n")
                    .contains("Transaction 'cashier' wrote record 1");
            open.commit();
        }
    }

    private static String explain(long offset) {
        return CommandRun.output("explain", "jobs/0@" + offset, "-a", node.address());
    }

    @Test
    void shouldSayThatAnIdIsNotKnown() {
        for (String command : List.of("describe", "abort")) {
            CommandRun run = CommandRun.of(transaction(command, "nothing"));

            assertThat(run.code()).isEqualTo(1);
            assertThat(run.err()).contains("'nothing'").hasLineCount(1);
        }
    }

    @Test
    void shouldPrepareRecordsAndKeepTheFirstDecision() {
        run(0, "", "topic create sales --partitions 1");
        List<String> ids = run(0, "m1:book\nm2:pen\n", "produce sales --prepare shop --id-separator :")
                .lines()
                .filter(line -> line.matches("\\S+ m[12]")) // the node logs to the same output
                .sorted(Comparator.comparing(line -> line.endsWith(" m2")))
                .toList();

        assertThat(run(0, "", "consume sales")).doesNotContain("book");
        CommandRun timed = CommandRun.of("schedule", "list", "sales", "-a", node.address());
        assertThat(timed.out()).asString(UTF_8).doesNotContain("book");
        assertThat(timed.err()).contains("add --prepared");
        assertThat(run(0, "", "schedule list sales --prepared -n 1"))
                .containsPattern("m1 +shop +\\S+ +- +book\n1 of 2 prepared records");

        run(1, "", "schedule commit sales " + ids.get(1) + "-other");
        run(0, "", "schedule commit sales " + ids.get(0));
        run(0, "", "schedule commit sales " + ids.get(0));
        run(0, "", "schedule rollback sales " + ids.get(1));
        run(1, "", "schedule rollback sales " + ids.get(0));
        run(1, "", "schedule commit sales " + ids.get(1));
        run(2, "ink", "produce sales --prepare shop --delay 1s");

        assertThat(run(0, "", "consume sales").lines()).containsOnlyOnce("book").doesNotContain("pen");
    }

    @Test
    void shouldPrepareARecordThatWasOnceScheduled() {
        run(0, "", "topic create copied --partitions 1");
        String line = "{\"value\": \"book\", \"deliverAt\": \"2020-01-01T00:00:00Z\"}\n";

        run(0, line, "produce copied --prepare shop --input json");

        assertThat(run(0, "", "schedule list copied --prepared")).contains("book");
    }

    private static String run(int code, String input, String command) {
        CommandRun run =
                CommandRun.withInput(input.getBytes(UTF_8), (command + " -a " + node.address()).split(" ", -1));
        assertThat(run.code()).as(command + ": " + run.err()).isEqualTo(code);
        return new String(run.out(), UTF_8);
    }
}
