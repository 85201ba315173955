package io.holdfast.chaos.memory;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.holdfast.chaos.NatsClients;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.chaos.memory.Script.Step;
import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.Subscription;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Clients of JetStream. Their topic is a stream, and its queue groups are pull consumers. */
final class SlowJetStream extends ProtocolClients {
    private static final int WINDOW_BYTES = 1 << 20;
    private static final int GETS = 200;

    SlowJetStream(RunningCluster cluster, String topic) {
        super(cluster, topic);
    }

    @Override
    Map<String, Script> readers(String group, String member) {
        String inbox = "_INBOX." + topic + "." + group + "." + member;
        String ordered =
                "{'stream_name':'%s','config':{'deliver_subject':'%s','ack_policy':'none','mem_storage':true,%s}}"
                        .formatted(topic, inbox, "'flow_control':true,'idle_heartbeat':5000000000");
        return Map.of(
                "pull", script(inbox, request("$JS.API.CONSUMER.MSG.NEXT." + topic + "." + group, inbox, "1000000")),
                "ordered",
                        script(inbox, request("$JS.API.CONSUMER.CREATE." + topic, inbox, ordered.replace('\'', '"'))),
                "get",
                        script(
                                inbox,
                                request("$JS.API.STREAM.MSG.GET." + topic, inbox, "{\"seq\":1}")
                                        .repeat(GETS)));
    }

    @Override
    List<Script> uploads(String body) {
        return List.of(script("_INBOX.up", request(topic, "_INBOX.up", body)));
    }

    private static String request(String subject, String inbox, String body) {
        return "PUB " + subject + " " + inbox + " " + body.length() + "\r\n" + body + "\r\n";
    }

    private Script script(String inbox, String commands) {
        return Script.of(
                cluster.natsAddress(NODE),
                commands,
                new Step("CONNECT {\"verbose\":false,\"headers\":true}\r\nSUB " + inbox + " 1\r\nPING\r\n", "PONG"));
    }

    @Override
    void run(RoundTrip trip) throws Exception {
        try (NatsClients clients = new NatsClients()) {
            Connection connection = clients.connect(
                    cluster.natsAddress(NODE),
                    options -> options.noReconnect()
                            .socketWriteTimeout(PATIENCE.multipliedBy(2))
                            .requestCleanupInterval(PATIENCE));
            JetStream stream = connection.jetStream(
                    JetStreamOptions.builder().requestTimeout(PATIENCE).build());
            for (List<String> window : trip.windows(WINDOW_BYTES)) {
                window.stream()
                        .map(body -> stream.publishAsync(topic, body.getBytes(ISO_8859_1)))
                        .toList()
                        .forEach(CompletableFuture::join);
            }
            trip.isAcknowledged = true;
            Subscription inbox = connection.subscribe(connection.createInbox());
            inbox.setPendingLimits(0, 0);
            connection.publish(
                    "$JS.API.CONSUMER.MSG.NEXT." + topic + "." + OWN_GROUP,
                    inbox.getSubject(),
                    "1000000".getBytes(ISO_8859_1));
            while (trip.isWaiting()) {
                Message message = NatsClients.next(inbox);
                trip.received(message.getData());
                message.ack();
            }
            inbox.unsubscribe();
            connection.flush(PATIENCE);
        }
    }
}
