package io.holdfast.chaos.subject;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import io.grpc.StatusRuntimeException;
import io.holdfast.chaos.EmbeddedCluster;
import io.holdfast.chaos.HomeTopics;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Message;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.WriteOutcome;
import io.holdfast.node.request.Errors;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.MessageResult;
import io.holdfast.v1.PublishMessagesRequest;
import io.holdfast.v1.Record;
import io.holdfast.v1.RequestReplyRequest;
import io.holdfast.v1.Start;
import io.holdfast.v1.SubjectMessage;
import io.holdfast.v1.SubjectServiceGrpc;
import io.holdfast.v1.SubjectServiceGrpc.SubjectServiceBlockingStub;
import io.holdfast.v1.SubscribeRequest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** SubjectService on three nodes, by gRPC and HTTP. Topics with one replica make subscribers read from other nodes. */
@Tag("both-engines")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SubscribeIT {
    private static final Start EARLIEST = Start.newBuilder().setEarliest(true).build();
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private static EmbeddedCluster cluster;
    private static HoldfastClient client;

    @BeforeAll
    static void start() throws IOException {
        cluster = EmbeddedCluster.startWith(3, List.of("live.subscriber-pending=1MiB"));
        client = cluster.connect();
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.passed();
        cluster.close();
    }

    @Test
    void shouldSendStoredAndLiveMessagesOnce() {
        createHome("once", 3, 1, "once.kept.>");
        publish(2, "once.kept.a=before");
        try (GrpcSubscriber subscriber = subscribe(1, to("once.>", "once.*.a"))) {
            assertThat(subscriber.topics).containsExactly("once");

            publish(1, "once.kept.a=1", "once.live.a=2", "once.kept.b=3", "other=4");
            publish(2, "once.kept.c=5");
            write("once", null, "without a subject");
            write("once", "once.kept.d", "6");

            assertThat(Stream.generate(subscriber::next).limit(5))
                    .map(message -> GrpcSubscriber.text(message) + (message.hasStored() ? " stored" : ""))
                    .containsExactlyInAnyOrder(
                            "once.kept.a=1 stored",
                            "once.live.a=2",
                            "once.kept.b=3 stored",
                            "once.kept.c=5 stored",
                            "once.kept.d=6 stored");
            publish(1, "once.live.a=last");
            assertThat(subscriber.take(1)).containsExactly("once.live.a=last");
        }
    }

    @Test
    void shouldGetOnlyItsNameFromATopicThatListsNothing() {
        createHome("named", 1, 1);
        write("named", "named.smuggled", "1");
        write("named", null, "2");

        try (GrpcSubscriber subscriber = subscribe(2, to("named", "named.>").setStart(EARLIEST))) {
            assertThat(subscriber.take(1)).containsExactly("named=2");
        }
    }

    @Test
    void shouldContinueInAFormerHomeBeforeTheNextOne() {
        createHome("moved-to", 1, 1);
        createHome("moved-from", 2, 1, "moved.>");
        String position;
        try (GrpcSubscriber subscriber = subscribe(3, to("moved.>"))) {
            position = subscriber.position;
        }
        List<String> messages = numbered("moved.", List.of("a", "b", "c"), 60, 30_000);
        publish(1, messages.subList(0, 50));
        client.topics().update("moved-from", config -> config.subjects("moved-not"));
        client.topics().update("moved-to", config -> config.subjects("moved.>"));
        HomeTopics.awaitMetadata(cluster, "moved-to");
        publish(1, messages.subList(50, 60));

        try (GrpcSubscriber resumed = subscribe(2, to("moved.>").setAfter(position))) {
            assertThat(bySubject(resumed.take(60)))
                    .isEqualTo(bySubject(messages.stream().map(String::strip).toList()));
        }
    }

    @Test
    void shouldFollowHomesAndPartitionsThatComeAndGo() {
        createHome("later-old", 1, 1);
        String first;
        try (GrpcSubscriber subscriber = subscribe(3, to("later.>"))) {
            first = subscriber.position;
            assertThat(subscriber.topics).isEmpty();

            createHome("later-new", 1, 1, "later.a");
            publish(1, "later.a=1");
            client.topics().update("later-old", config -> config.subjects("later.b"));
            client.topics().update("later-new", config -> config.subjects("later.a", "later.c"));
            HomeTopics.awaitMetadata(cluster, "later-new");
            publish(1, "later.b=2", "later.c=3");
            assertThat(subscriber.take(3)).containsExactlyInAnyOrder("later.a=1", "later.b=2", "later.c=3");

            client.topics().delete("later-old");
            HomeTopics.awaitMetadata(cluster, "later-new");
            publish(3, "later.b=live");
            assertThat(subscriber.take(1)).containsExactly("later.b=live");
        }
        List<String> messages = numbered("later.", List.of("a", "c"), 20, 0);
        publish(1, messages.subList(0, 10));
        client.topics().update("later-new", config -> config.partitions(4));
        writeAll("later-new", messages.subList(10, 20));

        try (GrpcSubscriber resumed = subscribe(2, to("later.>").setAfter(first))) {
            assertThat(resumed.take(2)).containsExactly("later.a=1", "later.c=3");
            assertThat(bySubject(resumed.take(20))).isEqualTo(bySubject(messages));
        }
    }

    @Test
    void shouldContinueLastValuesAtAnotherNodeWithoutGapOrDouble() {
        createHome("last", 3, 1, "last.>");
        publish(1, "last.a=old", "last.b=old", "last.c=old");
        publish(1, "last.a=1", "last.b=2", "last.c=3", "last.d=4");
        String middle;
        try (GrpcSubscriber subscriber =
                subscribe(1, to("last.*").setLastValues(true).setMessagePositions(true))) {
            assertThat(subscriber.take(1)).containsExactly("last.a=1");
            SubjectMessage second = subscriber.next();
            assertThat(second.getLastValue()).isTrue();
            middle = second.getPosition();
        }
        publish(1, "last.a=5", "last.d=6");

        try (GrpcSubscriber resumed = subscribe(2, to("last.*").setAfter(middle))) {
            assertThat(resumed.take(2)).containsExactly("last.c=3", "last.d=4");
            assertThat(resumed.take(2)).containsExactlyInAnyOrder("last.a=5", "last.d=6");
        }
    }

    @Test
    void shouldKeepStoredMessagesForASlowSubscriberAndReportDeletedOnes() {
        createHome("slow", 1, 1, "slow.>");
        List<String> messages = numbered("slow.", List.of("a"), 24, 0);
        String first;
        try (GrpcSubscriber subscriber = subscribe(1, to("slow.>"))) {
            first = subscriber.position;
            numbered("slow.", List.of("a"), 24, 300_000).forEach(large -> publish(1, large));

            assertThat(subscriber.take(24)).isEqualTo(messages);
        }
        client.topics().trim(client.topics().partitions("slow").get(0).partition(), 23);

        try (GrpcSubscriber resumed = subscribe(2, to("slow.>").setAfter(first))) {
            assertThat(resumed.take(1)).containsExactly("slow.a=23");
            assertThat(resumed.missed)
                    .map(missed -> missed.getFromOffset() + ".." + missed.getUntilOffset())
                    .containsExactly("0..23");
        }
    }

    @Test
    void shouldCountTheLiveMessagesThatASlowSubscriberLoses() {
        int published = 40;
        try (GrpcSubscriber subscriber = subscribe(1, to("flood").setGroup("slow"))) {
            numbered("", List.of("flood"), published, 900_000).forEach(large -> publish(1, large));

            assertThat(subscriber.countDroppedOf(published)).isBetween(1L, published - 1L);
        }
    }

    @Test
    void shouldRefuseBadSubscriptionsAndSingleMessages() {
        String position;
        try (GrpcSubscriber subscriber = subscribe(1, to("bad.a"))) {
            position = subscriber.position;
        }
        Map.of(
                        to(), "name the subjects",
                        to("bad..a"), "empty token",
                        to("bad.a").setGroup("g").setLastValues(true), "only new messages",
                        to("bad.a").setStart(Start.newBuilder().setOffset(1)), "earliest, latest or a time",
                        to("bad.a").setAfter(position + "A"), "this is none",
                        to("bad.>").setAfter(position), "belongs to other filters")
                .forEach((request, message) -> assertThatThrownBy(() -> subscribe(1, request))
                        .hasMessageContaining("INVALID_ARGUMENT")
                        .hasMessageContaining(message));

        assertThat(results(1, List.of("bad.*=1", "bad.a=2", "=3")))
                .map(MessageResult::hasError)
                .containsExactly(true, false, true);
    }

    @Test
    void shouldReplyToLiveAndStoredRequests() {
        createHome("ask", 1, 1, "ask.kept");
        assertThatThrownBy(() -> stub(1).requestReply(request("ask.nobody=?").build()))
                .matches(failure -> Errors.refusal(failure).reason() == ErrorReason.ERROR_REASON_NO_RESPONDERS);
        RequestReplyRequest unread =
                request("ask.kept=early").setWait(Durations.fromMillis(1)).build();
        assertThatThrownBy(() -> stub(1).requestReply(unread))
                .matches(failure -> Errors.refusal(failure).reason() == ErrorReason.ERROR_REASON_DEADLINE_EXPIRED);

        try (GrpcSubscriber responder = subscribe(1, to("ask.*"))) {
            for (String asked : List.of("ask.live=?", "ask.kept=?")) {
                CompletableFuture<Record> reply = CompletableFuture.supplyAsync(
                        () -> stub(1).requestReply(request(asked).build()).getReply());
                SubjectMessage received = Stream.generate(responder::next)
                        .filter(message -> GrpcSubscriber.text(message).equals(asked))
                        .findFirst()
                        .orElseThrow();
                publish(1, received.getRecord().getReplyTo() + "=yes");

                assertThat(reply.join().getValue().toStringUtf8()).isEqualTo("yes");
            }
        }
    }

    @Test
    void shouldSayThatARequestWithoutAReplyWasPublished() throws Exception {
        try (GrpcSubscriber silent = subscribe(1, to("silent"))) {
            // On a slow machine, the wait can end before the request is published.
            RunningCluster.await("a published request", RunningCluster.PATIENCE, () -> {
                HoldfastException late = catchThrowableOfType(
                        HoldfastException.class,
                        () -> client.subjects().request(Message.of("silent", "?"), Duration.ofMillis(300)));
                return late.reason().name().equals("DEADLINE_EXPIRED") && late.outcome() == WriteOutcome.APPLIED;
            });

            long deadline = System.nanoTime() + RunningCluster.PATIENCE.toNanos();
            HttpResponse<String> late;
            do {
                late = post("/v1/messages:request?subject=silent&wait=0.3s", "?");
            } while (!late.body().contains("\"APPLIED\"") && System.nanoTime() - deadline < 0);
            assertThat(late.body()).contains("\"APPLIED\"");
            assertThat(late.statusCode()).isEqualTo(504);
            assertThat(silent.take(1)).containsExactly("silent=?");
        }
    }

    @Test
    void shouldSendEventsAboutDeletedAndDroppedMessages() throws Exception {
        createHome("gaps", 1, 1, "gaps.kept");
        List<String> first = lines(get(1, "/v1/messages?subjects=gaps.*"), "\"topics\"");
        publish(1, "gaps.kept=0", "gaps.kept={\r\n\n\"a\":\r1}");
        client.topics().trim(client.topics().partitions("gaps").get(0).partition(), 1);
        HttpRequest resumed = get(1, "/v1/messages?subjects=gaps.*")
                .header("Last-Event-ID", first.get(1).substring("id: ".length()))
                .build();

        try (Stream<String> body = HTTP.send(resumed, BodyHandlers.ofLines()).body()) {
            Iterator<String> lines = body.iterator();
            assertThat(data(lines, "event: deleted"))
                    .isEqualTo("{\"topic\":\"gaps\",\"partition\":0,\"from\":\"0\",\"to\":\"1\"}");
            assertThat(data(lines, "")).contains("gaps.kept", "\"offset\":\"1\"");

            numbered("", List.of("gaps.live"), 40, 900_000).forEach(large -> publish(1, large));
            assertThat(data(lines, "event: dropped")).matches("\\{\"count\":\"[1-9][0-9]?\"}");
        }
    }

    /** The next data after a line, without those of events that only give a position. */
    private static String data(Iterator<String> lines, String after) {
        long deadline = System.nanoTime() + RunningCluster.PATIENCE.toNanos();
        boolean isAfter = false;
        while (true) {
            assertThat(System.nanoTime() - deadline)
                    .as("data after '%s'", after)
                    .isNegative();
            String line = lines.next();
            if (isAfter && line.startsWith("data: ") && !line.equals("data: {}")) {
                return line.substring("data: ".length());
            }
            isAfter |= line.equals(after);
        }
    }

    @Test
    void shouldPublishAndSubscribeOverHttp() throws Exception {
        createHome("web", 1, 1, "web.>");
        assertThat(post("/v1/messages?subject=web.a", "1").body()).contains("\"offset\":\"0\"");
        assertThat(post("/v1/topics/web/records?subject=web.b&replyTo=x", "2").statusCode())
                .isEqualTo(200);
        assertThat(post("/v1/messages?subject=web..a", "3").statusCode()).isEqualTo(400);
        assertThat(post("/v1/messages:request?subject=nobody", "4").body()).contains("NO_RESPONDERS", "\"status\":404");
        assertThat(HTTP.send(get(1, "/v1/messages?subjects=web..a").build(), BodyHandlers.discarding())
                        .statusCode())
                .isEqualTo(400);
        String path = "/v1/messages?subjects=web.%3E&from=earliest";

        List<String> lines = lines(get(1, path), "web.a");

        assertThat(lines.get(0)).isEqualTo("event: subscribed");
        String id = lines.get(lines.size() - 1).substring("id: ".length());
        assertThat(lines(get(2, path).header("Last-Event-ID", id), "web.b")).noneMatch(line -> line.contains("web.a"));
        assertThat(lines(get(3, "/v1/topics/web/records?subjects=*.b&from=earliest"), "web.b"))
                .noneMatch(line -> line.contains("web.a"));
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void shouldMissAndRepeatNothingWhileNodesRestart() {
        createHome("restart", 3, 3, "restart.>");
        List<String> messages = numbered("restart.", List.of("a", "b", "c", "d"), 24, 0);
        List<String> received = new ArrayList<>();
        try (GrpcSubscriber staying = subscribe(1, to("restart.>"));
                GrpcSubscriber moving = subscribe(2, to("restart.>"))) {
            writeAll("restart", messages.subList(0, 12));
            received.addAll(moving.take(12));

            cluster.restart(2);
            writeAll("restart", messages.subList(12, 24));

            assertThatThrownBy(moving::next)
                    .isInstanceOf(StatusRuntimeException.class)
                    .hasMessageContaining("UNAVAILABLE");
            try (GrpcSubscriber moved = subscribe(3, to("restart.>").setAfter(moving.position))) {
                received.addAll(moved.take(12));
            }
            assertThat(bySubject(received)).isEqualTo(bySubject(messages));
            assertThat(bySubject(staying.take(24))).isEqualTo(bySubject(messages));
        }
    }

    private static void createHome(String topic, int partitions, int replicas, String... subjects) {
        HomeTopics.create(cluster, client, topic, partitions, replicas, subjects);
    }

    private static SubscribeRequest.Builder to(String... filters) {
        return SubscribeRequest.newBuilder().addAllSubjects(List.of(filters));
    }

    private static GrpcSubscriber subscribe(int node, SubscribeRequest.Builder request) {
        return new GrpcSubscriber(cluster.channel(node), request);
    }

    private static SubjectServiceBlockingStub stub(int node) {
        return SubjectServiceGrpc.newBlockingStub(cluster.channel(node)).withDeadlineAfter(RunningCluster.PATIENCE);
    }

    /** @param message such as {@code a.b=1} */
    private static Record record(String message) {
        int sign = message.indexOf('=');
        return Record.newBuilder()
                .setSubject(message.substring(0, sign))
                .setValue(ByteString.copyFromUtf8(message.substring(sign + 1)))
                .build();
    }

    private static RequestReplyRequest.Builder request(String message) {
        return RequestReplyRequest.newBuilder()
                .setRecord(record(message))
                .setWait(Durations.fromSeconds(RunningCluster.PATIENCE.toSeconds()));
    }

    private static List<MessageResult> results(int node, List<String> messages) {
        PublishMessagesRequest.Builder request = PublishMessagesRequest.newBuilder();
        messages.forEach(message -> request.addRecords(record(message)));
        return stub(node).publishMessages(request.build()).getResultsList();
    }

    private static void publish(int node, String... messages) {
        publish(node, List.of(messages));
    }

    private static void publish(int node, List<String> messages) {
        assertThat(results(node, messages)).noneMatch(MessageResult::hasError);
    }

    /** @param subject null for none */
    private static void write(String topic, String subject, String value) {
        ProducerRecord record = ProducerRecord.of(topic, null, value.getBytes(UTF_8));
        try (Producer producer = client.newProducer()) {
            producer.send(subject == null ? record : record.withSubject(subject))
                    .join();
        }
    }

    private static void writeAll(String topic, List<String> messages) {
        try (Producer producer = client.newProducer()) {
            messages.stream()
                    .map(SubscribeIT::record)
                    .map(record -> producer.send(
                            ProducerRecord.of(topic, null, record.getValue().toByteArray())
                                    .withSubject(record.getSubject())))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private static List<String> numbered(String prefix, List<String> tokens, int count, int spaces) {
        return IntStream.range(0, count)
                .mapToObj(i -> prefix + tokens.get(i % tokens.size()) + "=" + i + " ".repeat(spaces))
                .toList();
    }

    private static Map<String, List<String>> bySubject(List<String> messages) {
        return messages.stream()
                .collect(Collectors.groupingBy(message -> record(message).getSubject()));
    }

    private static HttpRequest.Builder get(int node, String path) {
        return HttpRequest.newBuilder(URI.create(cluster.httpUrl(node)).resolve(path))
                .timeout(RunningCluster.PATIENCE);
    }

    private static HttpResponse<String> post(String path, String text) throws Exception {
        return HTTP.send(
                get(1, path)
                        .header("Content-Type", "text/plain")
                        .POST(BodyPublishers.ofString(text))
                        .build(),
                BodyHandlers.ofString());
    }

    /** The lines of a stream before the first one with this text. */
    private static List<String> lines(HttpRequest.Builder request, String text) throws Exception {
        HttpResponse<Stream<String>> response = HTTP.send(request.build(), BodyHandlers.ofLines());
        try (Stream<String> lines = response.body()) {
            assertThat(response.statusCode()).isEqualTo(200);
            List<String> before = new ArrayList<>();
            assertThat(lines.peek(before::add).anyMatch(line -> line.contains(text)))
                    .as("%s in %s", text, before)
                    .isTrue();
            return before.subList(0, before.size() - 1);
        }
    }
}
