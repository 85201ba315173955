package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.GroupConsumer;
import io.holdfast.client.GroupConsumerSettings;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueGroupDescription;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each action is done to two equal topics: to one with the button, and to the other with the command that the dialog shows. */
class ConsoleCommandsIT extends HealthyCluster {
    private static final String AWKWARD = "-it's \"$HOME\" `id` \\n %s!";
    private static final String QUEUE = "queues/NAME/work";
    private static final String PLAN = "Show the plan";

    private static Browser browser;
    private static int topics;

    /**
     * NAME stands for the name of the topic, which is also that of its consumer group.
     *
     * @param inputs names and values in turn; a name that begins with * is that of a list
     * @param confirm the buttons of the dialog
     */
    record Action(String page, String button, List<String> inputs, List<String> confirm) {}

    private static Action action(String page, String button, String confirm, String... inputs) {
        return new Action(page, button, List.of(inputs), List.of(confirm.split(", ")));
    }

    static Stream<Action> actions() {
        return Stream.of(
                action("topics/NAME", "Produce", "Produce"),
                action(
                        "topics/NAME",
                        "Produce",
                        "Produce",
                        "key",
                        AWKWARD,
                        "value",
                        "{\n\"a\": 9007199254740993\n}\n",
                        "headerName0",
                        "trace",
                        "headerValue0",
                        AWKWARD,
                        "headerName1",
                        "trace"),
                action("topics/NAME", "Produce", "Produce", "value", "later", "delay", "2d"),
                action("topics/NAME", "Change", "Change", "retainFor", "7d", "retainBytes", "10GiB"),
                action("topics/NAME", "Trim", PLAN + ", Delete these records", "offset", "2"),
                action("topics/NAME", "Delete", "Delete for good", "confirmation", "NAME"),
                action("topics", "Create a topic", "Create", "name", "NAME.new", "partitions", "2"),
                action(
                        QUEUE,
                        "Change",
                        "Change",
                        "lease",
                        "90s",
                        "failuresMax",
                        "3",
                        "*order",
                        "KEYED_PARK_FAILED",
                        "*discardDead",
                        "false"),
                action(
                        QUEUE,
                        "Change",
                        "Change",
                        "ttl",
                        "7d",
                        "backlogMax",
                        "50",
                        "*overflow",
                        "REFUSE_NEW",
                        "*expireEagerly",
                        "true"),
                action(QUEUE, "Change", "Change", "*discardDead", "false", "deadLetterTopic", "failed"),
                action(QUEUE, "Move", PLAN + ", Move", "to", "@2"),
                action(QUEUE, "Purge", PLAN + ", Purge"),
                action(QUEUE, "Take one record", "Settle", "*outcome", "ACCEPT"),
                action(QUEUE, "Take one record", "Settle", "*outcome", "RETRY", "reason", AWKWARD),
                action(QUEUE, "Delete", "Delete"),
                action("groups/NAME", "Move", PLAN + ", Move", "to", "@1"),
                action("groups/NAME", "Delete", "Delete"),
                action("schedule/NAME", "Cancel", "Cancel the record"),
                action("schedule/NAME", "Commit", "Commit the record"),
                action("schedule/NAME", "Roll back", "Roll back the record"),
                action("access", "Create a user", "Create", "name", "@NAME", "role", "readers"),
                action(
                        "access",
                        "Grant a permission",
                        "Grant",
                        "grantee",
                        "role:readers",
                        "*resourceType",
                        "GROUP",
                        "resource",
                        "NAME*"));
    }

    @BeforeAll
    static void start() throws IOException {
        share(1, List.of());
        client.topics().create("failed", 1, 1);
        browser = Browser.open(cluster.httpUrl(1));
    }

    @AfterAll
    static void closeBrowser() {
        if (browser != null) {
            browser.close();
        }
    }

    @ParameterizedTest
    @MethodSource("actions")
    void shouldDoWithTheCommandWhatTheButtonDoes(Action action) throws IOException, InterruptedException {
        String pressed = prepare(action);
        String typed = prepare(action);
        String before = state(pressed);

        fill(action, pressed);
        action.confirm.forEach(browser::click);
        RunningCluster.await(
                "the end of the action",
                RunningCluster.PATIENCE,
                () -> !browser.texts("dialog [role=alert]").isEmpty()
                        || browser.texts("dialog [type=submit]").isEmpty());
        assertThat(browser.texts("dialog [role=alert]")).isEmpty();
        fill(action, typed);
        run(browser.texts("dialog .command code").get(0));

        assertThat(state(typed)).isEqualTo(state(pressed)).isNotEqualTo(before);
    }

    /** Creates a topic with records and groups. Its name looks like an option. */
    private static String prepare(Action action) {
        String name = "-t" + (100 + topics++);
        client.topics().create(name, 1, 1);
        client.queueGroups()
                .create(
                        name,
                        "work",
                        QueueGroupConfig.builder()
                                .discardDead(true)
                                .retryDelay(Duration.ofHours(1))
                                .retryDelayMax(Duration.ofHours(1))
                                .build());
        try (Producer producer = client.newProducer()) {
            for (int i = 0; i < 3; i++) {
                producer.send(ProducerRecord.of(name, null, ("job " + i).getBytes(UTF_8)));
            }
            producer.send(ProducerRecord.of(name, null, new byte[1])
                    .withDeliverAt(Instant.now().plus(Duration.ofDays(1))));
            if (action.page.startsWith("schedule/")) {
                producer.prepare(
                                "shop",
                                ProducerRecord.of(name, null, new byte[1]).withMessageId("-it's 1"))
                        .join();
            }
        }
        if (action.page.startsWith("groups/")) {
            try (GroupConsumer member = client.newGroupConsumer(GroupConsumerSettings.of(name, name))) {
                int read = 0;
                while (read < 3) {
                    read += member.poll(RunningCluster.PATIENCE).size();
                }
                member.commit();
            }
        }
        return name;
    }

    private static void fill(Action action, String name) {
        browser.go("nowhere"); // closes the dialog before
        browser.see("Not found");
        browser.go(action.page.replace("NAME", name));
        browser.click(action.button);
        browser.see("The same in a terminal");
        for (int i = 0; i < action.inputs.size(); i += 2) {
            String input = action.inputs.get(i);
            String value = action.inputs.get(i + 1).replace("NAME", name);
            if (input.startsWith("*")) {
                browser.choose(input.substring(1), value);
            } else {
                browser.type(input, value);
            }
        }
    }

    /** A shell finds the input and the arguments of the command. The command then runs in this process, which is faster. */
    private static void run(String line) throws IOException, InterruptedException {
        Process shell = new ProcessBuilder("sh", "-c", "holdfast() { cat; printf '\\0%s' \"$@\"; }\n" + line).start();
        shell.getOutputStream().close();
        List<String> parts = List.of(new String(shell.getInputStream().readAllBytes(), UTF_8).split("\0", -1));
        assertThat(shell.waitFor()).as(line).isZero();
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream(parts.get(0).getBytes(UTF_8)));
        try {
            holdfast(parts.subList(1, parts.size()));
        } finally {
            System.setIn(before);
        }
    }

    private static String holdfast(List<String> words) {
        List<String> arguments = new ArrayList<>(words);
        arguments.add(words.contains("--") ? words.indexOf("--") : words.size(), "--address=" + cluster.address(1));
        return CommandLineRun.run(0, arguments.toArray(String[]::new));
    }

    /** Everything that the actions change, without names and times. */
    private static String state(String name) {
        return String.join(
                        "\n",
                        orMissing(() -> client.topics().get(name).config() + records(name) + " prepared "
                                + client.schedules().listPrepared(name, "", 1).totalRecords() + " scheduled "
                                + holdfast(List.of("schedule", "list", "--", name))
                                        .lines()
                                        .count()),
                        orMissing(() -> client.topics().get(name + ".new").config()),
                        orMissing(() -> queue(client.queueGroups().describe(name, "work"))),
                        orMissing(() -> client.consumerGroups()
                                .describe(name)
                                .partitions()
                                .get(0)
                                .committed()),
                        linesWith(name, "user", "list"),
                        linesWith(name, "permission", "list"))
                .replace(name, "NAME")
                .replaceAll("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z", "TIME")
                .replaceAll("\"\\d{13}\"", "TIME");
    }

    private static String records(String name) {
        return holdfast(List.of("consume", "--output", "json", "--", name));
    }

    private static String queue(QueueGroupDescription queue) {
        QueueGroupDescription.Partition only = queue.partitions().get(0);
        return queue.group().config() + " " + List.of(only.ready(), only.leased(), only.waiting(), only.dead());
    }

    private static String linesWith(String name, String... command) {
        return holdfast(List.of(command))
                .lines()
                .filter(line -> line.contains(name))
                .toList()
                .toString();
    }

    private static String orMissing(Supplier<Object> part) {
        try {
            return part.get().toString();
        } catch (HoldfastException e) {
            assertThat(e.reason().name()).endsWith("_NOT_FOUND");
            return "missing";
        }
    }
}
