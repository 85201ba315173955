package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.google.common.collect.Lists;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Runs the steps of a {@link JetStreamProgram} on one server. Each returns what a client sees, without times and the texts of errors. */
final class JetStreamSide {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final List<JetStreamUser> users;
    private final Subscription events;
    private final List<String> seenEvents = new ArrayList<>();

    /** The messages that await their acknowledgement, by consumer. */
    private final Map<String, List<Message>> held = new HashMap<>();

    private JetStreamUser user;

    JetStreamSide(List<Connection> connections, String stream) {
        users = connections.stream().map(one -> new JetStreamUser(one, stream)).toList();
        user = users.get(0);
        events = user.connection().subscribe("$JS.EVENT.*.*.>");
        user.call("INFO", "");
    }

    void useConnection(int index) {
        user = users.get(index % users.size());
    }

    JetStreamUser user() {
        return user;
    }

    /** @param shown the paths of the answer that count, with spaces between them */
    String ask(String call, String fields, String shown) {
        return show(user.ask(call, fields), shown);
    }

    /** As in Go, an absent value is zero. */
    private static String show(JsonNode answer, String paths) {
        return answer.has("error")
                ? "error " + answer.at("/error/err_code")
                : Stream.of(paths.split(" "))
                        .map(path -> path + "=" + JSON.convertValue(answer.at("/" + path), Object.class))
                        .filter(one -> !one.matches("[^=]*=(null|0|false|)"))
                        .collect(joining(" "));
    }

    /** @param header empty, or its name and value */
    String publish(String token, String body, List<String> header) throws Exception {
        Headers headers = header.isEmpty() ? null : new Headers().add(header.get(0), " " + header.get(1));
        Message answer =
                user.connection().request(user.stream() + "." + token, headers, body.getBytes(UTF_8), PATIENCE);
        return show(JSON.readTree(answer.getData()), "seq duplicate");
    }

    /** Takes the messages that are ready. */
    String fetch(String consumer, int batch) throws InterruptedException {
        Subscription inbox = user.pull(consumer, "{'no_wait':true,'batch':" + batch + "}");
        List<String> seen = new ArrayList<>();
        while (seen.size() < batch) {
            Message message = NatsClients.next(inbox);
            if (message.isStatusMessage()) {
                seen.add("status " + message.getStatus().getCode());
                break;
            }
            held(consumer).add(message);
            var about = message.metaData();
            seen.add("%s '%s' seq=%s number=%s delivery=%s"
                    .formatted(
                            message.getSubject(),
                            new String(message.getData(), UTF_8),
                            about.streamSequence(),
                            about.consumerSequence(),
                            about.deliveredCount()));
        }
        inbox.unsubscribe();
        return seen.toString();
    }

    List<Message> held(String consumer) {
        return held.computeIfAbsent(consumer, name -> new ArrayList<>());
    }

    String settle(String consumer, int index, String body) throws InterruptedException {
        Message message =
                body.equals("+WPI") ? held(consumer).get(index) : held(consumer).remove(index);
        Message answer = user.connection().request(message.getReplyTo(), body.getBytes(UTF_8), PATIENCE);
        return "seq=" + message.metaData().streamSequence() + (answer == null ? " unanswered" : "");
    }

    /** Workers of one connection wait for a burst. Returns the sequences that each gets. */
    String share(String consumer, int workers, int each) throws Exception {
        List<Subscription> inboxes = Stream.generate(() -> user.pull(consumer, Integer.toString(each)))
                .limit(workers)
                .toList();
        RunningCluster.await("the pulls", PATIENCE, () -> user.info(consumer, "num_waiting") == workers);
        user.publish("a".repeat(workers * each));
        List<Long> sequences = new ArrayList<>();
        for (Subscription inbox : inboxes) {
            for (int i = 0; i < each; i++) {
                sequences.add(NatsClients.next(inbox).metaData().streamSequence());
            }
            inbox.unsubscribe();
        }
        return Lists.partition(sequences, each).toString();
    }

    /** All events so far whose subjects match, sorted. */
    String events(String subjects) throws Exception {
        for (Message event; (event = events.nextMessage(null)) != null; ) {
            JsonNode json = JSON.readTree(event.getData());
            if (json.path("stream").asString().equals(user.stream())
                    && event.getSubject().matches(subjects)) {
                seenEvents.add(event.getSubject() + " "
                        + show(json, "type action consumer stream_seq consumer_seq deliveries"));
            }
        }
        return seenEvents.stream().sorted().collect(joining("\n"));
    }

    void close() {
        events.unsubscribe();
        user.ask("STREAM.DELETE.@", "");
        user.ask("STREAM.DELETE.KV_@", "");
    }
}
