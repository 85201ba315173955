package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.holdfast.cli.Main;
import io.holdfast.client.Binding;
import io.holdfast.client.ConsumerGroupDescription;
import io.holdfast.client.Engine;
import io.holdfast.client.Exchange;
import io.holdfast.client.ExchangeAdmin;
import io.holdfast.client.GroupConsumer;
import io.holdfast.client.GroupConsumerSettings;
import io.holdfast.client.Message;
import io.holdfast.client.PeekSettings;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.QueueConsumer;
import io.holdfast.client.QueueDeclaration;
import io.holdfast.client.QueueDelivery;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueGroupDescription;
import io.holdfast.client.QueueSettings;
import io.holdfast.client.SessionFilter;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.Transaction;
import io.holdfast.client.TransactionSettings;
import io.holdfast.v1.RetainedMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The pages that nodes serve, in a browser. */
class ConsoleIT extends HealthyCluster {
    private static final Pattern COMMAND = Pattern.compile("holdfast (.*)");
    private static final Pattern WORD = Pattern.compile("'([^']*)'|(\\S+)");
    private static final String HOSTILE = "<img src=x onerror='window.broken = true'>";

    private static Browser browser;

    @BeforeAll
    static void start() throws IOException {
        cluster = EmbeddedCluster.startWith(3, List.of(RunningCluster.MQTT));
        client = cluster.connect();
        browser = Browser.open(cluster.httpUrl(1));
        client.topics().create("orders", 2, 3);
        client.topics().create("jobs", 1, 3);
        try (Producer producer = client.newProducer()) {
            for (int i = 0; i < 20; i++) {
                producer.send(ProducerRecord.of("orders", bytes("customer-" + i), bytes("order " + i)));
                producer.send(ProducerRecord.of("jobs", null, bytes("job " + i)));
            }
            producer.send(ProducerRecord.of("jobs", null, bytes("later"))
                    .withDeliverAt(Instant.now().plus(Duration.ofDays(1))));
        }
        work("mail", 3, 2);
        try (GroupConsumer member = client.newGroupConsumer(GroupConsumerSettings.of("audit", "orders"))) {
            int read = 0;
            while (read < 20) {
                read += member.poll(RunningCluster.PATIENCE).size();
            }
            member.commit();
        }
    }

    /** Lets a group of the topic "jobs" settle its first records. */
    private static void work(String group, int rejected, int accepted) {
        try (QueueConsumer worker = client.newQueueConsumer(QueueSettings.of("jobs", group))) {
            for (int i = 0; i < rejected + accepted; i++) {
                QueueDelivery delivery = worker.poll(RunningCluster.PATIENCE);
                assertThat(delivery).isNotNull();
                (i < rejected ? delivery.reject("mailbox full") : delivery.accept()).join();
            }
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    @AfterAll
    static void closeBrowser() {
        if (browser != null) {
            browser.close();
        }
    }

    @AfterEach
    void shouldHaveNoErrors() {
        assertThat(browser.errors()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "'', Records written, metadata leader, '3 127'",
        "topics, orders, jobs.mail.dlq, everything",
        "topics/orders, Next offset, Node , audit",
        "groups, audit, orders, Members",
        "groups/audit, Committed, 0 records, No members",
        "queues, mail, jobs, unordered",
        "queues/jobs/mail, job 10, Deliver all again, mailbox full",
        "record/jobs/0/0, mail, holdfast explain jobs/0@0, job 0",
        "schedule, jobs, Records, produced for later",
        "schedule/jobs, later, in 23 h, Cancel",
        "cluster, Check all data, Drain, joined",
        "cluster, Engine, The partitions run on, Move to",
        "access, Check a permission, administrator, No permissions yet",
    })
    void shouldShowEachPage(String page, String first, String second, String third) {
        browser.go(page);
        browser.see(first);
        browser.see(second);
        browser.see(third);
        assertThat(browser.texts("[role=alert]")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "topics",
                "topics/orders",
                "topics/orders/records",
                "queues/jobs/mail",
                "cluster",
                "live",
                "exchanges",
                "mqtt",
                "mqtt/retained"
            })
    void shouldFitOnAPhone(String page) {
        browser.resize(400, 800);
        try {
            browser.go(page);
            RunningCluster.await(
                    "the page",
                    RunningCluster.PATIENCE,
                    () -> browser.texts("main h1").size() == 1
                            && browser.texts(".loading").isEmpty());
            assertThat(browser.run("return document.documentElement.scrollWidth <= window.innerWidth"))
                    .isEqualTo(true);
        } finally {
            browser.resize(1280, 900);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "topics/orders, Change, topic update orders",
        "topics/orders, Delete, topic delete orders",
        "topics/orders, Trim, topic trim orders 0",
        "queues/jobs/mail, Move, queue seek jobs mail --to earliest",
        "queues/jobs/mail, Purge, queue purge jobs mail",
        "queues/jobs/mail, Delete, queue delete jobs mail",
        "groups/audit, Delete, group delete audit",
        "schedule/jobs, Cancel, schedule cancel jobs",
        "cluster, Drain, node drain 1",
        "cluster, Remove, node remove 1",
        "cluster, Check all data, scrub",
        "access, Create a user, user create NAME",
        "access, Grant a permission, permission grant",
    })
    void shouldShowTheCommandOfEachAction(String page, String button, String command) {
        browser.go(page);
        browser.click(button);
        checkCommand(command);
        browser.click("Cancel");
    }

    @Test
    void shouldShowThePlanOfAMoveToTheOtherEngine() {
        boolean isOnRatis = client.cluster().engine().engine() == Engine.RATIS;
        browser.go("cluster");
        browser.click(isOnRatis ? "Move to the shared engine" : "Move to Ratis");
        browser.see("accepts no writes for about a second");
        checkCommand(isOnRatis ? "cluster engine shared" : "cluster engine ratis");
        browser.click("Cancel");
    }

    @Test
    void shouldShowMessagesAsTheyArrive() {
        client.topics()
                .create(
                        "shop",
                        TopicConfig.builder()
                                .partitions(1)
                                .subjects(List.of("shop.>"))
                                .build());
        browser.go("topics/shop");
        browser.click("shop.>");
        browser.see("Stored messages come from shop");

        browser.click("Publish");
        browser.type("subject", "shop.eu.created");
        browser.type("value", HOSTILE);
        browser.click("Publish");
        browser.see("Stored in shop/0@0");
        browser.click("Close");
        browser.see("Subscribed · 1 message");

        browser.click("Pause");
        browser.see("Paused");
        client.subjects().publish(Message.of("shop.us.created", "meanwhile")).join();
        browser.click("Resume");
        browser.see("Subscribed · 2 messages");
        assertThat(browser.texts(".records .key")).containsExactly("shop.us.created", "shop.eu.created");
        assertThat(browser.texts(".records .value")).containsExactly("meanwhile", HOSTILE);

        browser.type("filters", "chat.*");
        browser.click("Subscribe");
        browser.see("No topic stores these subjects");
        client.subjects().publish(Message.of("chat.lobby", "hello")).join();
        browser.see("Subscribed · 1 message");
        assertThat(browser.texts(".records .place")).containsExactly("live");

        browser.type("filters", "chat.>.x");
        browser.click("Subscribe");
        browser.see("only as the last token");
        assertThat(browser.errors()).allMatch(error -> error.contains("400"));
    }

    @Test
    void shouldShowExchangesWithTheirQueues() {
        String name = "../" + HOSTILE.replace("'", "\"");
        ExchangeAdmin exchanges = client.exchanges();
        exchanges.declare(Exchange.of(name, Exchange.Type.TOPIC));
        exchanges.declare(QueueDeclaration.of("invoices").withArguments(Map.of("note", List.of(HOSTILE, 5))));
        exchanges.bind(Binding.toQueue(name, "invoices", "order.#"));
        browser.go("exchanges");
        browser.see("note: [\"" + HOSTILE + "\", 5]");
        browser.see(name);
        browser.run("document.querySelector('main table a[href*=img]').click()");
        browser.see("order.#");

        browser.click("Publish");
        browser.type("routingKey", "order.paid");
        browser.type("body", "42 apples");
        checkCommand("exchange publish");
        browser.click("Publish");
        browser.see("Each matching queue has the message");
        browser.click("Close");
        browser.click("invoices");
        browser.see("42 apples");
        assertThat(browser.run("return window.broken")).isNull();
    }

    @Test
    void shouldShowAndDeleteASession(@TempDir Path folder) throws Exception {
        String id = "../" + HOSTILE.replace("'", "\"");
        MosquittoClients mqtt = new MosquittoClients(cluster.mqttAddress(2), folder);
        mqtt.publish("lamps/1", "creates the topic");
        mqtt.subscribe("lamps/" + HOSTILE + "/#", "-c", "-i", id, "-E");
        browser.go("mqtt");
        browser.see(id);
        browser.type("prefix", "other");
        browser.click("Find");
        browser.see("No session matches");
        browser.type("prefix", "../");
        browser.click("Find");
        browser.see(id);
        browser.run("document.querySelector('main table a[href*=img]').click()");
        browser.see("lamps/" + HOSTILE + "/#");
        browser.see("holdfast-mqtt/0");

        browser.click("Delete");
        browser.see("Its will is not published");
        checkCommand("session delete '" + id + "'");
        browser.click("Delete");

        browser.see("Client id begins with");
        assertThat(client.sessions()
                        .list(new SessionFilter(id, "", false), "", 0)
                        .sessions())
                .isEmpty();
        assertThat(browser.run("return window.broken")).isNull();
    }

    @Test
    void shouldPageThroughRetainedMessagesAndDeleteOne() {
        String cutInACharacter = HOSTILE + ":" + "€".repeat(200) + "end";
        client.backups()
                .restoreRetained(IntStream.rangeClosed(10, 60)
                        .mapToObj(i -> RetainedMessage.newBuilder()
                                .setRecord(io.holdfast.v1.Record.newBuilder()
                                        .setSubject("doors.<b>" + i)
                                        .setValue(ByteString.copyFromUtf8(cutInACharacter)))
                                .build()
                                .toByteArray())
                        .toList());
        browser.go("mqtt/retained");
        browser.see("doors.<b>59");
        browser.click("Next");
        browser.see("doors.<b>60");
        browser.see(HOSTILE + ":€");
        browser.run("document.querySelector('main .row').click()");
        browser.see("doors/<b>60");
        browser.see(cutInACharacter);

        browser.click("Delete");
        browser.see("New subscribers will not get the message");
        checkCommand("retained delete 'doors.<b>60'");
        browser.click("Delete");

        browser.see("No retained messages");
        browser.click("Previous");
        browser.see("doors.<b>10");
        assertThat(client.retained().list("doors.>", "", 0).messages()).hasSize(50);
        assertThat(browser.run("return window.broken")).isNull();
    }

    @Test
    void shouldAbortATransaction() {
        String id = "../" + HOSTILE.replace("'", "\"");
        client.topics().create("held", 1, 3);
        try (Producer producer = client.newTransactionalProducer(
                new TransactionSettings(id, Duration.ofMinutes(15)), ProducerSettings.DEFAULT)) {
            producer.beginTransaction()
                    .send(ProducerRecord.of("held", null, bytes("open")))
                    .join();
            browser.go("topics/held");
            browser.see("readers wait at 0");
            browser.go("transactions");
            browser.see(id);
            browser.run("document.querySelector('main table a[href*=img]').click()");
            browser.see("held/0");

            browser.click("Abort");
            browser.see("in 1 participant");
            checkCommand("transaction abort '" + id + "' --number");
            browser.click("Abort");

            browser.see("No transaction is active");
            browser.see("expired");
            assertThat(browser.run("return window.broken")).isNull();
        } finally {
            client.topics().delete("held");
        }
    }

    @Test
    void shouldExplainWhichTransactionHoldsARecordBack() {
        ProducerRecord record = ProducerRecord.of("waiting", null, bytes("job"));
        client.topics().create("waiting", 1, 3);
        client.queueGroups()
                .create(
                        "waiting",
                        "work",
                        QueueGroupConfig.builder().lease(Duration.ofMinutes(10)).build());
        try (Producer plain = client.newProducer();
                QueueConsumer worker = client.newQueueConsumer(QueueSettings.of("waiting", "work"));
                Producer producer = client.newTransactionalProducer(
                        new TransactionSettings("cashier", Duration.ofMinutes(15)), ProducerSettings.DEFAULT);
                Transaction open = producer.beginTransaction()) {
            plain.send(record).join();
            QueueDelivery delivery = worker.poll(RunningCluster.PATIENCE);
            assertThat(delivery).isNotNull();
            open.accept(delivery);
            open.send(record).join();
            plain.send(record).join();

            List<String> reasons = List.of("has accepted it in transaction", "wrote the record", "wrote record 1");
            for (int offset = 0; offset < reasons.size(); offset++) {
                browser.go("record/waiting/0/" + offset);
                browser.see(reasons.get(offset));
                browser.see("held back by transaction cashier");
            }
        } finally {
            browser.go("transactions");
            client.topics().delete("waiting");
        }
    }

    /** A record that a person looks at and leaves is not a failure. */
    @Test
    void shouldGiveBackARecordThatNobodySettles() {
        client.queueGroups()
                .create("orders", "support", QueueGroupConfig.builder().build());
        browser.go("queues/orders/support");
        browser.click("Take one record");
        browser.see("What becomes of it");
        assertThat(leased()).isEqualTo(1);
        browser.click("Cancel");
        RunningCluster.await("the record to be ready again", RunningCluster.PATIENCE, () -> leased() == 0);
        assertThat(client.queueGroups()
                        .peek("orders", "support", PeekSettings.builder().build(), "")
                        .records())
                .hasSize(20)
                .allMatch(record -> record.failureCount() == 0);
    }

    private static long leased() {
        return client.queueGroups().describe("orders", "support").partitions().stream()
                .mapToLong(QueueGroupDescription.Partition::leased)
                .sum();
    }

    @Test
    void shouldCreateATopicAndWriteToIt() {
        browser.go("topics");
        browser.click("Create a topic");
        browser.type("name", "notes");
        checkCommand("topic create notes");
        browser.click("Create");
        browser.see("No records yet.");

        browser.click("Produce");
        browser.type("value", HOSTILE);
        checkCommand("produce notes");
        browser.click("Produce");
        browser.see("Stored on a majority of its replicas: notes/0@0");
        browser.click("Close");

        browser.go("record/notes/0/0");
        browser.see(HOSTILE);
        assertThat(browser.run("return window.broken === undefined")).isEqualTo(true);
    }

    @Test
    void shouldGiveATopicALocalLimitAndShowItsTier(@TempDir Path store) {
        client.tier().set(store.toString(), "");
        client.topics().create("history", 1, 3);
        browser.go("topics/history");
        browser.click("Change");
        browser.type("retainLocalBytes", "1MiB");
        checkCommand("topic update history --retain-local-bytes 1MiB");
        browser.run("document.querySelector('dialog form').requestSubmit()");

        browser.see("a partition on disk");
        browser.see("First local offset");
        assertThat(client.topics().get("history").config().retainLocalBytes()).isEqualTo(1 << 20);

        browser.click("Change");
        browser.type("retainLocalFor", "0s");
        browser.type("retainLocalBytes", "none");
        checkCommand("topic update history --retain-local-for 0s --retain-local-bytes none");
        browser.run("document.querySelector('dialog form').requestSubmit()");

        browser.see("0 ms on disk");
        assertThat(client.topics().get("history").config().retainLocalBytes()).isNull();
    }

    @Test
    void shouldDeliverDeadLettersAgain() {
        work("letters", 3, 0);
        browser.go("queues/jobs/letters");
        browser.click("Delete all");
        checkCommand("dlq purge jobs letters");
        browser.click("Cancel");
        browser.click("Deliver all again");
        browser.see("3 records will be delivered again, only to letters.");
        checkCommand("dlq redrive jobs letters");
        browser.click("Deliver again");
        browser.see("3 records will be delivered again.\n");
        browser.click("Close");
        RunningCluster.await(
                "the group to have its records",
                RunningCluster.PATIENCE,
                () -> client.queueGroups()
                                .describe("jobs", "letters")
                                .partitions()
                                .get(0)
                                .dead()
                        == 0);
    }

    @Test
    void shouldMoveAGroupAfterShowingThePlan() {
        browser.go("groups/audit");
        browser.click("Move");
        browser.type("to", "@5");
        checkCommand("group seek audit --topic orders --to @5");
        browser.click("Show the plan");
        browser.see("will be delivered again.");
        assertThat(committed()).as("before the confirmation").isEqualTo(20);
        browser.click("Move");
        RunningCluster.await("the new position", RunningCluster.PATIENCE, () -> committed() == 10);
        browser.go("topics"); // the page of the group would ask for it while it is deleted
        client.consumerGroups().delete("audit");
        try (GroupConsumer member = client.newGroupConsumer(GroupConsumerSettings.of("audit", "orders"))) {
            int read = 0;
            while (read < 20) {
                read += member.poll(RunningCluster.PATIENCE).size();
            }
            member.commit();
        }
    }

    @Test
    void shouldTakeUseAndDeleteASnapshot() {
        client.topics().create("replays", 1, 3);
        client.queueGroups()
                .create("replays", "first", QueueGroupConfig.builder().build());
        try (Producer producer = client.newProducer()) {
            producer.send(ProducerRecord.of("replays", null, bytes("again")));
        }
        browser.go("queues/replays/first");
        browser.click("Snapshot");
        browser.type("name", "a@b+c%d");
        checkCommand("snapshot create a@b+c%d replays first --expire-in 7d");
        browser.click("Create");
        browser.click("Set expiry");
        browser.type("days", "20");
        checkCommand("snapshot update a@b+c%d --expire-in 20d");
        browser.run("document.querySelector('dialog [type=submit]').click()");
        RunningCluster.await(
                "the end of the dialog",
                RunningCluster.PATIENCE,
                () -> browser.texts("dialog").isEmpty());
        assertThat(client.snapshots().get("a@b+c%d").expireTime())
                .isAfter(Instant.now().plus(Duration.ofDays(19)));
        client.snapshots().setLabels("a@b+c%d", Map.of("note", HOSTILE));
        client.queueGroups().seek("replays", "first", List.of(), Position.latest());

        browser.click("Return to it");
        browser.see("Up to 1 record will be ready");
        checkCommand("snapshot seek a@b+c%d first");
        browser.click("Return");
        RunningCluster.await(
                "the end of the dialog",
                RunningCluster.PATIENCE,
                () -> browser.texts("dialog").isEmpty());
        browser.see("note=" + HOSTILE);
        assertThat(client.queueGroups()
                        .describe("replays", "first")
                        .partitions()
                        .get(0)
                        .ready())
                .isEqualTo(1);

        browser.click("New group");
        browser.type("name", "second");
        checkCommand("snapshot fork a@b+c%d second");
        browser.click("Create");
        RunningCluster.await(
                "the new group",
                RunningCluster.PATIENCE,
                () -> browser.texts("h1").contains("second"));
        browser.click("Delete snapshot");
        browser.see("No group can return to it");
        checkCommand("snapshot delete a@b+c%d");
        browser.run("document.querySelector('dialog [type=submit]').click()");
        RunningCluster.await(
                "the deletion",
                RunningCluster.PATIENCE,
                () -> client.snapshots().list().isEmpty());
        browser.go("topics");
        client.topics().delete("replays");
    }

    private static long committed() {
        return client.consumerGroups().describe("audit").partitions().stream()
                .mapToLong(ConsumerGroupDescription.Partition::committed)
                .sum();
    }

    /** The command that a dialog shows must exist, with its options. */
    private static void checkCommand(String expected) {
        String shown = browser.texts("dialog .command code").get(0);
        assertThat(shown).contains("holdfast " + expected);
        Matcher command = COMMAND.matcher(shown);
        assertThat(command.find()).isTrue();
        String[] words = WORD.matcher(command.group(1))
                .results()
                .map(word -> word.group(1) != null ? word.group(1) : word.group(2))
                .toArray(String[]::new);
        Main.commandLine(words).parseArgs(words);
    }
}
