package io.holdfast.protocols.nats.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.google.common.base.Strings;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.ClientSocket;
import io.holdfast.node.gateway.CommandConnection;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.router.RouterSession;
import io.holdfast.subject.Subject;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Takes the requests of one client to JetStream, by their subjects. On the event loop. */
public final class JetStreamSession {
    static final String API = "$JS.API.";
    static final String PULL = API + "CONSUMER.MSG.NEXT.";

    /** The operation, and the names that follow it: a stream, a consumer or the start of a subject, and the rest of a filter. */
    private static final Pattern REQUEST = Pattern.compile(
            "(INFO|[A-Z]+\\.(?:MSG\\.|DURABLE\\.|LEADER\\.|PEER\\.)?[A-Z]+)(?:\\.([^.]+)(?:\\.(([^.]+)(?:\\.(.+))?))?)?");

    private static final Splitter TOKENS = Splitter.on('.');
    private static final int FLOW_CONTROL_TOKENS = 5;
    private static final int REQUESTS_MAX = 256;
    private static final int REQUEST_BYTES = 1 << 10;

    private final JetStream jetStream;
    private final CommandConnection connection;
    private final ClientInboxes inboxes;
    private final RouterSession router;
    private final ConsumerAcks acknowledgements;
    private final ConsumerFeeds feeds;
    private final StreamPublisher publisher;
    private final StreamRequests streams;
    private final MessageRequests messages;
    private final GetWindow gets;
    private final ConsumerRequests consumers;
    private int requests;
    private CompletableFuture<Void> room = new CompletableFuture<>();

    /**
     * @param type of its response
     * @param code for failures that have none of their own
     */
    private record Operation(
            String type, int code, BiFunction<RequestContext, JsonNode, CompletableFuture<ObjectNode>> run) {}

    public JetStreamSession(
            JetStream jetStream, CommandConnection connection, ClientInboxes inboxes, RouterSession router) {
        this.jetStream = jetStream;
        this.connection = connection;
        this.inboxes = inboxes;
        this.router = router;
        acknowledgements = new ConsumerAcks(jetStream, connection, this::answer);
        feeds = new ConsumerFeeds(jetStream, connection, inboxes, acknowledgements);
        publisher = new StreamPublisher(jetStream, connection, router, this::answer);
        streams = new StreamRequests(jetStream);
        gets = new GetWindow(connection.loop());
        messages = new MessageRequests(jetStream, gets::found);
        consumers = new ConsumerRequests(jetStream, feeds, connection.loop());
    }

    /** @throws Refusal if the message is refused, and gets no answer */
    public void publish(RouterSession.HomeStream home, LiveMessage message) {
        publisher.publish(home, message);
    }

    /** @param subject one that {@link JetStream#serves} */
    public void request(String subject, @Nullable Subject replyTo, byte[] body) {
        if (subject.startsWith(API)) {
            if (replyTo != null) {
                call(subject.substring(API.length()), replyTo, body);
            }
            return;
        }
        List<String> tokens = TOKENS.splitToList(subject);
        if (subject.startsWith(ConsumerAcks.PREFIX) && tokens.size() == AckSubject.TOKENS) {
            acknowledge(AckSubject.parse(tokens), new String(body, UTF_8), replyTo);
        } else if (tokens.size() == FLOW_CONTROL_TOKENS) {
            feeds.flowConfirmed(new ConsumerName(tokens.get(2), tokens.get(3)), subject);
        }
    }

    private void acknowledge(AckSubject delivery, String body, @Nullable Subject replyTo) {
        ConsumerName name = delivery.name();
        boolean pulls = body.startsWith(ConsumerAcks.NEXT);
        boolean isKnown =
                delivery.streamSequence() > 0 && acknowledgements.received(delivery, body, pulls ? null : replyTo);
        if (replyTo != null && pulls) {
            count(
                    feeds.pull(
                            name,
                            replyTo,
                            body.substring(ConsumerAcks.NEXT.length()).trim()),
                    body.length());
        } else if (replyTo != null && !isKnown) {
            answer(
                    jetStream.findReader(connection.context(), name) == null
                            ? Replies.status(replyTo, "503")
                            : Replies.of(replyTo, ""));
        }
    }

    private void call(String subject, Subject replyTo, byte[] body) {
        Matcher parts = REQUEST.matcher(subject);
        if (!parts.matches()) {
            answer(Replies.status(replyTo, "503"));
            return;
        }
        ConsumerName name = new ConsumerName(Strings.nullToEmpty(parts.group(2)), Strings.nullToEmpty(parts.group(4)));
        count(
                switch (parts.group(1)) {
                    case "CONSUMER.MSG.NEXT" -> feeds.pull(name, replyTo, new String(body, UTF_8).trim());
                    case "STREAM.MSG.GET" -> gets.run(() -> call(operation(parts.group(1), name, ""), replyTo, body));
                    case "DIRECT.GET" ->
                        gets.run(() -> reply(
                                1,
                                context -> messages.getDirect(
                                        context, name.stream(), Strings.nullToEmpty(parts.group(3)), body, replyTo),
                                failure -> MessageRequests.directFailure(failure, replyTo)));
                    default ->
                        call(operation(parts.group(1), name, Strings.nullToEmpty(parts.group(5))), replyTo, body);
                },
                body.length);
    }

    private Operation operation(String verb, ConsumerName name, String filter) {
        String stream = name.stream();
        return switch (verb) {
            case "INFO" -> new Operation("account_info", 10051, (context, json) -> streams.account(context));
            case "STREAM.CREATE" ->
                new Operation("stream_create", 10052, (context, json) -> streams.create(context, stream, json));
            case "STREAM.UPDATE" ->
                new Operation("stream_update", 10052, (context, json) -> streams.update(context, stream, json));
            case "STREAM.INFO" ->
                new Operation("stream_info", 10051, (context, json) -> streams.info(context, stream, json));
            case "STREAM.NAMES" ->
                new Operation("stream_names", 10051, (context, json) -> streams.list(context, json, false));
            case "STREAM.LIST" ->
                new Operation("stream_list", 10051, (context, json) -> streams.list(context, json, true));
            case "STREAM.DELETE" ->
                new Operation("stream_delete", 10050, (context, json) -> streams.delete(context, stream));
            case "STREAM.PURGE" ->
                new Operation("stream_purge", 10110, (context, json) -> messages.purge(context, stream, json));
            case "STREAM.MSG.GET" ->
                new Operation("stream_msg_get", 10051, (context, json) -> messages.get(context, stream, json));
            case "STREAM.MSG.DELETE" ->
                new Operation("stream_msg_delete", 10057, (context, json) -> messages.delete(context, stream, json));
            case "CONSUMER.CREATE", "CONSUMER.DURABLE.CREATE" ->
                new Operation(
                        "consumer_create", 10012, (context, json) -> consumers.create(context, name, filter, json));
            case "CONSUMER.INFO" ->
                new Operation("consumer_info", 10051, (context, json) -> consumers.info(context, name));
            case "CONSUMER.NAMES" ->
                new Operation("consumer_names", 10051, (context, json) -> consumers.list(context, stream, json, false));
            case "CONSUMER.LIST" ->
                new Operation("consumer_list", 10051, (context, json) -> consumers.list(context, stream, json, true));
            case "CONSUMER.DELETE" ->
                new Operation("consumer_delete", 10051, (context, json) -> consumers.delete(context, name));
            default ->
                new Operation(
                        "system", 10003, (context, json) -> CompletableFuture.failedFuture(ApiError.unsupported(verb)));
        };
    }

    /** A request sees the messages and acknowledgements that the client has sent before it. */
    private CompletableFuture<?> call(Operation operation, Subject replyTo, byte[] body) {
        jetStream.requests.incrementAndGet();
        Function<ObjectNode, LiveMessage> typed = json -> Replies.of(
                replyTo, ApiJson.bytes(json.put("type", "io.nats.jetstream.api.v1." + operation.type + "_response")));
        CompletableFuture<Void> earlier =
                CompletableFuture.allOf(synced(), router.kept().stored());
        return reply(
                ClientSocket.JSON_COPIES,
                context -> earlier.thenComposeAsync(
                                ok -> operation.run.apply(context, ApiJson.parse(body)), connection.loop())
                        .thenApply(typed),
                failure -> {
                    jetStream.errors.incrementAndGet();
                    return typed.apply(ApiError.of(failure, operation.code).toJson());
                });
    }

    private CompletableFuture<?> reply(
            int copies,
            Function<RequestContext, CompletableFuture<LiveMessage>> calls,
            Function<Throwable, LiveMessage> failed) {
        return connection
                .deliverResult(copies, calls, reply -> reply.record().sizeInBytes(), reply -> {
                    if (!inboxes.deliver(reply.subject(), reply)) {
                        route(reply);
                    }
                })
                .exceptionally(failure -> {
                    answer(failed.apply(failure));
                    return null;
                });
    }

    /** @param request completes on the event loop */
    private void count(CompletableFuture<?> request, int bytes) {
        connection.holdUntil(request, REQUEST_BYTES + bytes);
        if (++requests == REQUESTS_MAX) {
            room = new CompletableFuture<>();
            connection.pauseUntil(room);
        }
        request.whenComplete((ok, failure) -> {
            requests--;
            room.complete(null);
        });
    }

    private void answer(LiveMessage reply) {
        if (!inboxes.answer(reply)) {
            route(reply);
        }
    }

    /** For a reply subject to which another client has subscribed. */
    private void route(LiveMessage reply) {
        try {
            router.publish(reply);
        } catch (Refusal e) {
            inboxes.refuse(reply.subject().toString(), e);
        }
    }

    /** The client has subscribed to a subject, or the consumers that deliver to it may have changed. */
    public void subscribed(String subject) {
        feeds.subscribed(subject);
    }

    /** Completes when the acknowledgements so far have their results. Never fails. */
    public CompletableFuture<Void> synced() {
        return acknowledgements.flush();
    }

    public void close() {
        gets.close();
        feeds.close();
        acknowledgements.flush();
    }
}
