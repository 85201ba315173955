package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.google.common.io.Resources;
import io.holdfast.build.Seeds;
import io.holdfast.testing.EmbeddedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the answers of nats-server and a node: to the scripts of {@code nats-scripts.txt}, which explains their format, and to each
 * {@link JetStreamProgram}. {@code -Dholdfast.nats-server=FILE} chooses another version of that server.
 */
class NatsTranscriptIT {
    private static final String ONLY_ORIGINAL = "- ";
    private static final String ONLY_HOLDFAST = "+ ";
    private static final String BOTH = "& ";
    private static final Pattern STEP = Pattern.compile("[a-z]> .*");
    private static final Pattern ERROR = Pattern.compile("[a-z]< (closed|-ERR .*)|MISSING.*");
    private static final Pattern REPEATED = Pattern.compile("<([0-9]+) times (.+?)>");

    private static NatsServer original;
    private static EmbeddedNode node;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        original = NatsServer.startJetStream(folder);
        node = EmbeddedNode.start();
    }

    @AfterAll
    static void stop() {
        if (original != null) {
            original.close();
        }
        if (node != null) {
            node.close();
        }
    }

    @TestFactory
    Stream<DynamicTest> shouldAnswerAsNatsServerDoes() throws IOException {
        String file = Resources.toString(Resources.getResource("nats-scripts.txt"), UTF_8);
        return Arrays.stream(file.split("(?m)^= ")).skip(1).map(text -> {
            List<String> lines = text.lines()
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .toList();
            return dynamicTest(lines.get(0), () -> compare(lines.get(0), lines.subList(1, lines.size())));
        });
    }

    @TestFactory
    Stream<DynamicTest> shouldRunJetStreamProgramsAsNatsServerDoes() {
        return programs(Seeds.first());
    }

    @TestFactory
    @Tag("slow")
    Stream<DynamicTest> shouldRunManyJetStreamPrograms() {
        return programs(Seeds.many(11));
    }

    private static Stream<DynamicTest> programs(long... seeds) {
        return LongStream.of(seeds)
                .boxed()
                .flatMap(seed -> Stream.of(JetStreamProgram.Kind.values())
                        .map(kind -> dynamicTest(kind + " " + seed, () -> run(kind, seed))));
    }

    private static void run(JetStreamProgram.Kind kind, long seed) throws Exception {
        try (NatsClients nats = new NatsClients()) {
            String own = node.gatewayAddress("nats");
            new JetStreamProgram(
                            kind,
                            seed,
                            List.of(nats.connect(original.address()), nats.connect(original.address())),
                            List.of(nats.connect(own), nats.connect(own)))
                    .run();
        }
    }

    /** The programs leave this out: {@link JetStreamProgram.Difference#KEEP}. */
    @Test
    void shouldKeepAsManyMessagesAsAPurgeAsksForDespiteGaps() throws Exception {
        try (NatsClients nats = new NatsClients()) {
            JetStreamUser user = new JetStreamUser(nats.connect(node.gatewayAddress("nats")), "GAPS");
            user.create("max_msgs_per_subject:1").publish("abccc");
            RunningCluster.await("the gaps", RunningCluster.PATIENCE, () -> user.messages() == 3);

            assertThat(user.call("STREAM.PURGE.@", "keep:2").path("purged").asInt())
                    .isOne();
            assertThat(user.messages()).isEqualTo(2);
        }
    }

    /** The programs leave this out: {@link JetStreamProgram.Difference#NOTHING_LEFT}. */
    @Test
    void shouldEndAPullAtOnceAfterTheLastDeliveryHasFailed() throws Exception {
        try (NatsClients nats = new NatsClients()) {
            JetStreamSide side = new JetStreamSide(List.of(nats.connect(node.gatewayAddress("nats"))), "FAILED");
            side.user().create("").consumer("c", "max_deliver:1");
            side.user().publish("a");
            side.held("c").addAll(side.user().fetch("c", 1));
            side.settle("c", 0, "-NAK");

            assertThat(side.fetch("c", 1)).isEqualTo("[status 404]");
        }
    }

    @Test
    void shouldRunTheProgramsOfTheManual(@TempDir Path folder) throws Exception {
        String own = node.gatewayAddress("nats");
        runExample("Run a first program", Map.of("NATS_URL", original.address()), folder, "parcel 42 is packed");
        for (String stream : List.of("PARCELS", "KV_status")) {
            runExample(
                    "Move from nats-server",
                    Map.of("FROM", original.address(), "TO", own, "STREAM", stream),
                    folder,
                    "copied 1 of 1");
        }
        runExample("Run a first program", Map.of("NATS_URL", own), folder, "parcel 42 is packed");
    }

    private static void runExample(String heading, Map<String, String> variables, Path folder, String output)
            throws Exception {
        Path clients = Path.of("compat/nats/clients");
        assumeTrue(Files.exists(clients.resolve("node_modules")), "needs npm ci in chaos-tests/" + clients);
        ProcessBuilder command = new ProcessBuilder(
                "node",
                "--input-type=module",
                "--eval",
                DocumentedSection.of("protocols/jetstream.md", heading).code("js"));
        command.directory(clients.toFile()).environment().putAll(variables);
        try (StartedProgram program = StartedProgram.start(command, folder, "node")) {
            program.await(output);
            program.awaitSuccess();
        }
    }

    @Test
    void shouldListEachAllowedDifferenceInTheManual() throws IOException {
        String manual =
                Files.readString(Path.of("../docs/protocols/jetstream.md")).replaceAll("\\s+", " ");
        assertThat(JetStreamProgram.Difference.values())
                .allSatisfy(one -> assertThat(manual).contains(one.sentence));
    }

    private static void compare(String name, List<String> script) throws IOException {
        List<String> expected = transcript(script, original.address(), ONLY_ORIGINAL);
        List<String> actual = transcript(script, node.gatewayAddress("nats"), ONLY_HOLDFAST);

        assertThat(String.join("\n", actual)).as(name).isEqualTo(String.join("\n", expected));
        // A wrong size in a script would close the connection on both servers, and its later steps would compare
        // nothing.
        assertThat(actual).as(name).noneMatch(ERROR.asMatchPredicate());
    }

    /** The steps and their answers, without the answers that the script spells out for this server. */
    private static List<String> transcript(List<String> script, String address, String onlyHere) throws IOException {
        List<String> transcript = new ArrayList<>();
        Map<String, NatsWire> connections = new TreeMap<>();
        try {
            int stepStart = 0;
            for (String line : script) {
                if (line.startsWith(onlyHere) || line.startsWith(BOTH)) {
                    String answer = line.substring(onlyHere.length());
                    if (!transcript.subList(stepStart, transcript.size()).remove(answer)) {
                        transcript.add("MISSING: " + line);
                    }
                } else if (STEP.matcher(line).matches()) {
                    stepStart = transcript.size();
                    transcript.add(line);
                    transcript.addAll(send(line, connections, address));
                }
            }
            return transcript;
        } finally {
            for (NatsWire connection : connections.values()) {
                connection.close();
            }
        }
    }

    /** When the sender has its PONG, the server has queued the messages for the other connections, so they precede their next PONG. */
    private static List<String> send(String step, Map<String, NatsWire> connections, String address)
            throws IOException {
        String[] parts = step.split("> ", 2);
        String sender = parts[0];
        if (!connections.containsKey(sender)) {
            connections.put(sender, new NatsWire(address));
        }
        List<String> answers = new ArrayList<>();
        connections.get(sender).exchange(expand(parts[1])).forEach(frame -> answers.add(sender + "< " + frame));
        for (Map.Entry<String, NatsWire> connection : connections.entrySet()) {
            connection.getValue().exchange("").forEach(frame -> answers.add(connection.getKey() + "< " + frame));
        }
        return answers;
    }

    private static String expand(String text) {
        String plain = text.replace("<quiet>", "CONNECT {\"verbose\":false,\"pedantic\":false,\"protocol\":1}")
                .replace(
                        "<modern>",
                        "CONNECT {\"verbose\":false,\"pedantic\":false,\"protocol\":1,\"headers\":true,\"no_responders\":true}")
                .replace("|", "\r\n")
                .translateEscapes();
        return REPEATED.matcher(plain).replaceAll(match -> match.group(2).repeat(Integer.parseInt(match.group(1))))
                + "\r\n";
    }
}
