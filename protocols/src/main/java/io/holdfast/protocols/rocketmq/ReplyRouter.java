package io.holdfast.protocols.rocketmq;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.node.gateway.GatewayMetrics;
import io.holdfast.node.request.Principal;
import io.holdfast.record.WallClock;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Passes a reply to the connection of the client that has asked. Each node knows all clients by their heartbeats. Replies are not stored. Any thread. */
final class ReplyRouter {
    static final String CLIENT = "REPLY_TO_CLIENT";
    static final String TOPIC = RocketMqNames.CLUSTER + "_REPLY_TOPIC";
    static final int CLIENT_CHARACTERS_MAX = 1_024;

    private static final int PUSH = 326;
    private static final String NO_HOST = "0.0.0.0:0";

    private final GatewayMetrics metrics;
    private final Map<String, RocketMqSession> callers = new ConcurrentHashMap<>();

    ReplyRouter(GatewayMetrics metrics) {
        this.metrics = metrics;
    }

    void addTo(RequestTable requests) {
        requests.add(SendRequest.REPLY, this::reply);
        requests.add(SendRequest.REPLY_SHORT, this::reply);
    }

    /** Clients choose their ids. With the user in the address, no other user can take the replies. */
    static String address(Principal user, String clientId) {
        return user.kind() == Principal.Kind.ANONYMOUS
                ? clientId
                : user.name().length() + ":" + user.name() + ":" + clientId;
    }

    void add(String address, RocketMqSession caller) {
        callers.put(address, caller);
    }

    void remove(String address, RocketMqSession caller) {
        callers.remove(address, caller);
    }

    private CompletableFuture<Response> reply(RocketMqSession session, RocketMqFrame frame) {
        SendRequest request = new SendRequest(frame);
        RocketMqMessage reply = request.envelope();
        RocketMqSession caller = callers.get(reply.properties().getOrDefault(CLIENT, ""));
        if (caller == null) {
            throw new RocketMqError(
                    Response.SYSTEM_ERROR,
                    "the client in " + CLIENT + " has left, or has sent no heartbeat to this node yet");
        }
        String now = Long.toString(WallClock.millis());
        reply.properties().put("PUSH_REPLY_TIME", now);
        Map<String, String> fields = Map.ofEntries(
                Map.entry("producerGroup", request.producerGroup()),
                Map.entry("topic", request.topic()),
                Map.entry("defaultTopic", RocketMqTopics.TEMPLATE),
                Map.entry("defaultTopicQueueNums", Integer.toString(RocketMqTopics.QUEUES)),
                Map.entry("queueId", "0"),
                Map.entry("sysFlag", Integer.toString(request.systemFlags())),
                Map.entry("flag", Integer.toString(reply.flag())),
                Map.entry("properties", new String(MessageCodec.encode(reply.properties()), UTF_8)),
                Map.entry("bornTimestamp", Long.toString(reply.bornMs())),
                Map.entry("storeTimestamp", now),
                Map.entry("bornHost", NO_HOST),
                Map.entry("storeHost", NO_HOST));
        metrics.published(session.connection(), 1);
        session.publisher().count(reply.body().size());
        CompletableFuture<Void> pause = session.publisher().pause();
        if (pause != null) {
            session.connection().pauseUntil(pause);
        }
        return caller.push(PUSH, fields, reply.body()).thenApply(ok -> {
            metrics.delivered(caller.connection(), 1);
            return Response.receipt("0", 0, 0, reply.properties().getOrDefault(RocketMqMessage.ID, ""));
        });
    }
}
