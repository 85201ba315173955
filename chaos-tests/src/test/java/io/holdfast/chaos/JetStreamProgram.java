package io.holdfast.chaos;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Ascii;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.Message;
import io.nats.client.api.KeyValueEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowingConsumer;

/**
 * Chooses random steps, runs each on nats-server and on Holdfast, and fails at the first different result. It leaves out only what
 * {@link Difference} names, and what depends on time.
 */
final class JetStreamProgram {
    private static final Duration CONVERGENCE = Duration.ofSeconds(Long.getLong("holdfast.convergence", 30));
    private static final int STEPS = 40;
    private static final int PENDING_MAX = 3;
    private static final int DELIVERIES_MAX = 2;
    private static final long DAY_NANOS = Duration.ofDays(1).toNanos();
    private static final String STATE =
            "state/messages state/first_seq state/last_seq state/num_subjects state/consumer_count";
    private static final String PROGRESS = "num_pending num_ack_pending delivered/consumer_seq";

    /** The manual must have each of these sentences. */
    enum Difference {
        LOWER_LIMIT("With `discard: new`, a lower limit removes no messages."),
        MISSING("Deleting a message that does not exist always gives the error 10057."),
        PURGE("A purge up to sequence 1 removes nothing, and one beyond the end skips no sequences."),
        KEEP("A purge with `keep` always keeps that many messages, also if their sequences have gaps."),
        HEADERS("A header comes back with one space after its colon."),
        DESCRIPTION("A stream's description can exceed 4,096 bytes."),
        NO_ROOM("A pull with `no_wait` ends at once when the consumer has reached `max_ack_pending`."),
        NOTHING_LEFT("It also ends at once if the last delivery of the only remaining message has failed."),
        BYTES("`max_bytes` and `state.bytes` count"),
        ACK_FLOOR("`ack_floor` and `num_redelivered` can differ"),
        REMOVED("A message that a limit or a purge removes causes no advisory."),
        LAST_DELIVERY("`MAX_DELIVERIES` comes when the last delivery fails"),
        REDELIVERY_ORDER("Messages that are due again come in the order of their sequences");

        final String sentence;

        Difference(String sentence) {
            this.sentence = sentence;
        }
    }

    enum Kind {
        SETTINGS,
        LIMITS,
        READERS,
        ACKS,
        TURNS,
        BUCKET
    }

    private interface Step {
        Object run(JetStreamSide side) throws Exception;
    }

    private final Kind kind;
    private final Random random;
    private final JetStreamSide original;
    private final JetStreamSide holdfast;
    private final StringBuilder log = new StringBuilder();
    private final List<String> consumers = new ArrayList<>();
    private int published;

    JetStreamProgram(Kind kind, long seed, List<Connection> toOriginal, List<Connection> toHoldfast) {
        this.kind = kind;
        random = new Random(new SplittableRandom(seed).nextLong());
        original = new JetStreamSide(toOriginal, kind.name() + seed);
        holdfast = new JetStreamSide(toHoldfast, kind.name() + seed);
        log.append(kind).append(" with -Dholdfast.seed=").append(seed);
    }

    void run() throws Exception {
        try {
            switch (kind) {
                case SETTINGS -> settings();
                case LIMITS -> limits();
                case READERS -> readers();
                case ACKS -> acks();
                case TURNS -> turns();
                case BUCKET -> bucket();
            }
        } finally {
            original.close();
            holdfast.close();
        }
    }

    private void settings() throws Exception {
        declare("CREATE", "");
        for (int i = 0; i < STEPS / 2; i++) {
            String setting = any(
                    "subjects:['@.*'," + list(150, n -> "'@.x." + n + "'") + "]",
                    "subjects:['@.>','@.>']",
                    "duplicate_window:" + DAY_NANOS * any(1, 30, 3650),
                    "max_age:" + any(-1L, 1L, DAY_NANOS, DAY_NANOS * 36_500),
                    "max_age:" + DAY_NANOS + ",duplicate_window:" + 2 * DAY_NANOS,
                    "description:'" + "d".repeat(any(1, 4096)) + "'",
                    "placement:{tags:['ssd'],unknown:{a:[1]}}",
                    "max_msgs:" + any(-1L, 0L, Long.MAX_VALUE),
                    "max_msg_size:" + any(-1, 1, Integer.MAX_VALUE),
                    "max_consumers:1",
                    "storage:'memory'",
                    "retention:" + any("'workqueue'", "'other'"),
                    "discard_new_per_subject:true",
                    "allow_direct:true",
                    "no_ack:true");
            ask(
                    "STREAM.UPDATE.@",
                    "name:'@',subjects:['@.>']," + setting,
                    "config/" + setting.split(":", 2)[0] + " config/duplicate_window");
            setting = any(
                    "ack_wait:" + any(1L, DAY_NANOS * 90),
                    "max_deliver:" + any(-1, 0, 1_000_000),
                    "max_ack_pending:" + any(-1, 1, 10_000_000),
                    "max_waiting:" + any(-1, 1, 1_000_000),
                    "backoff:[" + list(any(1, 150), n -> "1000000000") + "],max_deliver:200",
                    "sample_freq:" + any("'100'", "'30%'", "'often'"),
                    "inactive_threshold:" + DAY_NANOS * 365,
                    "max_batch:" + any(-1, 5),
                    "max_expires:" + any(1L, DAY_NANOS),
                    "flow_control:true",
                    "headers_only:true",
                    "opt_start_seq:3",
                    "deliver_subject:" + any("'to.@'", "'to.*'", "'@.a'"),
                    "rate_limit_bps:8",
                    "num_replicas:" + any(-1, 1));
            ask(
                    "CONSUMER.CREATE.@.c",
                    "stream_name:'@',config:{durable_name:'c',ack_policy:'explicit'," + setting + "}",
                    "config/" + setting.split(":", 2)[0]
                            + " config/ack_wait config/max_ack_pending config/max_waiting");
            ask("CONSUMER.DELETE.@.c", "", "success");
        }
        ask("STREAM.DELETE.@", "", "success");
        converge("events", side -> side.events(".*"));
    }

    private void limits() throws Exception {
        boolean discardsNew = random.nextInt(3) == 0;
        String fixed = "allow_rollup_hdrs:true," + maybe("max_msg_size:100,") + (discardsNew ? "discard:'new'," : "");
        // Version 2.9 applies a limit per subject to old messages only if there was one before.
        boolean isPerSubject = random.nextBoolean();
        declare("CREATE", fixed + anyLimits(isPerSubject));
        for (int i = 0; i < STEPS; i++) {
            switch (random.nextInt(10)) {
                case 0 -> remove();
                case 1 ->
                    ask(
                            "STREAM.MSG.GET.@",
                            any("seq:" + anySequence(), "last_by_subj:'@." + anyToken() + "'"),
                            "message/seq message/subject message/data message/hdrs");
                case 2 -> {
                    if (!discardsNew) { // LOWER_LIMIT
                        declare("UPDATE", fixed + anyLimits(isPerSubject));
                    }
                }
                case 3, 4, 5 ->
                    publish(any(
                            List.of("Nats-Msg-Id", "id" + random.nextInt(3)),
                            List.of("Nats-Expected-Last-Sequence", "" + anySequence()),
                            List.of("Nats-Expected-Last-Subject-Sequence", "" + any(0, anySequence())),
                            List.of("Nats-Expected-Last-Msg-Id", "id" + random.nextInt(3)),
                            List.of("Nats-Expected-Stream", "other"),
                            List.of("Nats-Rollup", any("sub", "sub", "all")),
                            List.of("Own", "v".repeat(any(1, 200)))));
                default -> publish(List.of());
            }
            observe();
        }
    }

    private String anyLimits(boolean isPerSubject) {
        return maybe("max_msgs:" + any(3, 8) + ",") + (isPerSubject ? "max_msgs_per_subject:" + any(1, 3) + "," : "");
    }

    private void remove() throws Exception {
        if (random.nextBoolean()) {
            String request = "no_erase:true,seq:" + anySequence();
            compare(
                    "delete " + request,
                    side -> side.ask("STREAM.MSG.DELETE.@", request, "success").replace("10043", "10057")); // MISSING
        } else if (published > 0) { // PURGE
            // In version 2.9, a purge of one subject lets consumers skip messages of others.
            String filter = consumers.isEmpty() ? maybe("filter:'@." + anyToken() + "',") : "";
            boolean hasGaps =
                    !original.ask("STREAM.INFO.@", "", "state/num_deleted").isEmpty();
            String keep = filter.isEmpty() && hasGaps ? "" : "keep:2"; // KEEP
            ask("STREAM.PURGE.@", filter + any("", keep, "seq:" + Math.max(2, anySequence())), "purged");
        }
    }

    private void readers() throws Exception {
        declare("CREATE", anyLimits(random.nextBoolean()));
        for (int i = 0; i < STEPS; i++) {
            switch (random.nextInt(10)) {
                case 0, 1 ->
                    addConsumer(
                            "c" + i,
                            "ack_policy:'none'," + maybe("mem_storage:true,") + maybe("headers_only:true,")
                                    + "filter_subject:'@." + any(">", anyToken()) + "',deliver_policy:"
                                    + any(
                                            "'all'",
                                            "'last'",
                                            "'new'",
                                            "'by_start_sequence',opt_start_seq:" + anySequence()));
                case 2, 3, 4 -> withConsumer(name -> fetch(name, any(1, 2, 10)));
                case 5 -> {
                    if (random.nextBoolean()) {
                        remove();
                    } else {
                        withConsumer(this::deleteConsumer);
                    }
                }
                default -> publish(List.of());
            }
            observe();
        }
    }

    private void acks() throws Exception {
        declare("CREATE", "retention:" + any("'limits'", "'interest'", "'workqueue'"));
        for (int i = 0; i < STEPS; i++) {
            switch (consumers.isEmpty() ? 0 : random.nextInt(16)) {
                case 0 -> addConsumer(any("all", "explicit", "limited") + i);
                case 1, 2, 3 -> withConsumer(name -> fetch(name, any(1, 2, 10)));
                case 4, 5, 6, 7, 8 -> withConsumer(this::settle);
                case 9 -> {
                    if (consumers.size() > 1) {
                        withConsumer(this::deleteConsumer);
                    }
                }
                default -> publish(List.of());
            }
            observe();
        }
        converge("events", side -> side.events(".*(MSG_|MAX_|METRIC).*"));
    }

    /** @param name begins with the kind of its acknowledgements */
    private void addConsumer(String name) throws Exception {
        addConsumer(
                name,
                "ack_wait:" + DAY_NANOS + "," + maybe("filter_subject:'@." + anyToken() + "',")
                        + (name.startsWith("all")
                                ? "ack_policy:'all',"
                                : "ack_policy:'explicit'," + maybe("sample_freq:'100',")
                                        + maybe("max_deliver:" + DELIVERIES_MAX + ",")
                                        + (name.startsWith("limited") ? "max_ack_pending:" + PENDING_MAX : "")));
    }

    private void addConsumer(String name, String settings) throws Exception {
        String config = "name:'" + name + "',"
                + any("durable_name:'" + name + "',", "inactive_threshold:" + DAY_NANOS + ",") + settings;
        if (!ask("CONSUMER.CREATE.@." + name, "stream_name:'@',config:{" + config + "}", PROGRESS)
                .startsWith("error")) {
            consumers.add(name);
        }
    }

    private void deleteConsumer(String name) throws Exception {
        ask("CONSUMER.DELETE.@." + name, "", "success");
        consumers.remove(name);
    }

    private void withConsumer(ThrowingConsumer<String> step) {
        if (!consumers.isEmpty()) {
            step.accept(consumers.get(random.nextInt(consumers.size())));
        }
    }

    private void fetch(String consumer, int wanted) throws Exception {
        int batch = consumer.startsWith("limited")
                ? Math.min(wanted, PENDING_MAX - original.held(consumer).size())
                : wanted;
        if (batch > 0) { // NO_ROOM
            compare("fetch " + batch + " of " + consumer, side -> side.fetch(consumer, batch));
        }
    }

    private void settle(String consumer) throws Exception {
        if (original.held(consumer).isEmpty()) {
            fetch(consumer, 3);
            return;
        }
        int index = random.nextInt(original.held(consumer).size());
        String body = consumer.startsWith("all") ? "+ACK" : any("+ACK", "", "-NAK", "-NAK", "+TERM", "+WPI");
        Message message = original.held(consumer).get(index);
        if (body.equals("-NAK") && message.metaData().deliveredCount() >= DELIVERIES_MAX) { // NOTHING_LEFT
            publish(message.getSubject().split("\\.", 2)[1], List.of());
            observe();
        }
        compare("'" + body + "' to " + consumer, side -> side.settle(consumer, index, body));
        if (body.equals("-NAK")) { // REDELIVERY_ORDER, LAST_DELIVERY
            fetch(consumer, 1);
        }
    }

    private void turns() throws Exception {
        declare("CREATE", "");
        addConsumer("c", "ack_policy:" + any("'none'", "'explicit',ack_wait:" + DAY_NANOS));
        int workers = any(2, 3, 5);
        int each = any(2, 10);
        compare(workers + " workers pull " + each, side -> side.share("c", workers, each));
    }

    private void bucket() throws Exception {
        int history = any(1, 3);
        compare(
                "bucket with history " + history,
                side -> side.user()
                        .createBucket(config -> config.maxHistoryPerKey(history))
                        .getBucketName());
        for (int i = 0; i < STEPS; i++) {
            String key = anyToken();
            byte[] value = {(byte) i};
            int revision = anySequence();
            switch (random.nextInt(10)) {
                case 0 -> compare("create " + key, side -> side.user().bucket().create(key, value));
                case 1 ->
                    compare(
                            "update " + key + " at " + revision,
                            side -> side.user().bucket().update(key, value, revision));
                case 2 ->
                    compare("delete " + key, side -> {
                        side.user().bucket().delete(key);
                        return "";
                    });
                case 3 ->
                    compare("purge " + key, side -> {
                        side.user().bucket().purge(key);
                        return "";
                    });
                case 4 ->
                    compare(
                            "get " + key,
                            side -> show(Stream.ofNullable(side.user().bucket().get(key))));
                case 5 -> compare("history " + key, side -> show(side.user().bucket().history(key).stream()));
                case 6 -> compare("keys", side -> side.user().bucket().keys());
                default ->
                    published = Integer.parseInt(
                            compare("put " + key, side -> side.user().bucket().put(key, value)));
            }
        }
    }

    private static String show(Stream<KeyValueEntry> entries) {
        return entries.map(one -> one.getRevision() + " " + one.getOperation() + Arrays.toString(one.getValue()))
                .collect(joining(", "));
    }

    private void declare(String verb, String settings) throws Exception {
        ask("STREAM." + verb + ".@", "name:'@',subjects:['@.>']," + settings, "config/name");
    }

    private void publish(List<String> header) throws Exception {
        publish(anyToken(), header);
    }

    private void publish(String token, List<String> header) throws Exception {
        if (compare("publish " + token + " " + header, side -> side.publish(token, "m" + published, header))
                .matches("seq=\\d+")) {
            published++;
        }
    }

    private String ask(String call, String fields, String shown) throws Exception {
        return compare(call + " " + Ascii.truncate(fields, 250, "..."), side -> side.ask(call, fields, shown));
    }

    private void observe() throws Exception {
        converge("the stream", side -> side.ask("STREAM.INFO.@", "", STATE));
        for (String name : consumers) {
            converge(name, side -> side.ask("CONSUMER.INFO.@." + name, "", PROGRESS));
        }
    }

    private String compare(String what, Step step) throws Exception {
        int connection = random.nextInt(2);
        original.useConnection(connection);
        holdfast.useConnection(connection);
        String expected = result(step, original);
        log.append("\n").append(what).append(" -> ").append(Ascii.truncate(expected, 250, "..."));
        assertThat(result(step, holdfast)).as("%s", log).isEqualTo(expected);
        return expected;
    }

    /** For a step that changes nothing. Both servers finish some work after their answer. */
    private void converge(String what, Step step) throws Exception {
        long start = System.nanoTime();
        while (!result(step, holdfast).equals(result(step, original))) {
            if (System.nanoTime() - start > CONVERGENCE.toNanos()) {
                compare(what, step);
            }
            Thread.sleep(20);
        }
    }

    private String result(Step step, JetStreamSide side) throws Exception {
        try {
            return step.run(side).toString();
        } catch (JetStreamApiException e) {
            return "error " + e.getApiErrorCode();
        } catch (AssertionError e) {
            throw new AssertionError(log + "\nfailed on " + (side == original ? "nats-server" : "Holdfast"), e);
        }
    }

    @SafeVarargs
    private <T> T any(T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private String maybe(String text) {
        return any(text, "");
    }

    private String anyToken() {
        return any("a", "b", "c");
    }

    private int anySequence() {
        return Math.max(1, published + 1 - random.nextInt(5));
    }

    private static String list(int count, IntFunction<String> item) {
        return IntStream.range(0, count).mapToObj(item).collect(joining(","));
    }
}
