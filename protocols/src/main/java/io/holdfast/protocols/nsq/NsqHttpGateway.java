package io.holdfast.protocols.nsq;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.base.Ascii;
import com.google.common.base.Splitter;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.JsonGateway;
import io.holdfast.node.gateway.JsonGateway.Response;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.RequestMemory.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.node.JsonNodeFactory;

/** Serves the HTTP API of nsqd, and that of nsqlookupd. Any thread. */
public final class NsqHttpGateway implements JsonGateway {
    private static final String TOPIC = "topic";
    private static final String CHANNEL = "channel";

    private final GatewayContext gateway;
    private final NsqTopics topics;
    private final NsqReports reports;
    private final NsqAdministration administration;

    public NsqHttpGateway(GatewayContext gateway, NsqActivity activity) {
        this.gateway = gateway;
        topics = new NsqTopics(gateway, activity);
        reports = new NsqReports(gateway);
        administration = new NsqAdministration(gateway);
    }

    @Override
    public int bodyBytesMax() {
        return NsqCommand.BODY_BYTES_MAX;
    }

    @Override
    public CompletableFuture<Response> answer(Request request) {
        String path = String.join("/", request.path());
        return gateway.operations()
                .admit(request.context())
                .thenCompose(ok -> switch (request.method()) {
                    case "GET" -> get(path, request).thenApply(String::valueOf);
                    case "POST" -> post(path, request).thenApply(done -> path.endsWith("pub") ? "OK" : "");
                    default -> throw new NsqError("METHOD_NOT_ALLOWED", "");
                })
                .handle((body, failure) -> failure == null ? response(200, body) : refusal(failure));
    }

    private CompletableFuture<?> get(String path, Request request) {
        RequestContext context = request.context();
        gateway.catalog().checkLoaded();
        if (path.equals("stats")) {
            return new NsqStats(
                            gateway,
                            topics.activity(),
                            context,
                            request.query().getOrDefault(TOPIC, ""),
                            request.query().getOrDefault(CHANNEL, ""))
                    .json(flag(request, "include_clients", true));
        }
        return CompletableFuture.completedFuture(
                switch (path) {
                    case "ping" -> "OK";
                    case "info" -> reports.info().put("start_time", topics.activity().startSeconds);
                    case "topics" -> reports.topics(context);
                    case "nodes" -> reports.nodes(context);
                    case "channels" -> reports.channels(context, name(request, TOPIC));
                    case "lookup" -> reports.lookup(context, existingTopic(request));
                    default -> throw new NsqError(path.endsWith("pub") ? "METHOD_NOT_ALLOWED" : "NOT_FOUND", "");
                });
    }

    private CompletableFuture<?> post(String path, Request request) {
        RequestContext context = request.context();
        ByteString body = UnsafeByteOperations.unsafeWrap(request.body());
        return switch (path) {
            case "pub" -> topics.publish(context, name(request, TOPIC), List.of(checked(body)), delayMs(request));
            case "mpub" -> {
                List<ByteString> messages = flag(request, "binary", false) ? NsqCommand.messages(body) : lines(body);
                yield messages.isEmpty()
                        ? topics.createTopic(context, name(request, TOPIC))
                        : topics.publish(context, name(request, TOPIC), messages, 0);
            }
            case "topic/create" -> topics.createTopic(context, name(request, TOPIC));
            case "topic/delete" -> administration.deleteTopic(context, name(request, TOPIC));
            case "topic/empty" -> administration.emptyTopic(context, existingTopic(request));
            case "topic/pause", "topic/unpause" ->
                administration.pauseTopic(context, existingTopic(request), path.endsWith("/pause"));
            case "channel/create" -> topics.createChannel(context, existingTopic(request), name(request, CHANNEL));
            case "channel/delete" ->
                administration.deleteChannel(context, existingTopic(request), name(request, CHANNEL));
            case "channel/empty" ->
                administration.emptyChannel(context, existingTopic(request), name(request, CHANNEL));
            case "channel/pause", "channel/unpause" ->
                administration.pauseChannel(
                        context, existingTopic(request), name(request, CHANNEL), path.endsWith("/pause"));
            default -> throw new NsqError("NOT_FOUND", "");
        };
    }

    private static boolean flag(Request request, String parameter, boolean ifAbsent) {
        return !Set.of("false", "0").contains(request.query().getOrDefault(parameter, String.valueOf(ifAbsent)));
    }

    private static String name(Request request, String parameter) {
        String name = request.query().get(parameter);
        if (name == null) {
            throw new NsqError("MISSING_ARG_" + Ascii.toUpperCase(parameter), "");
        }
        return NsqTopics.stored(name, parameter.equals(TOPIC) ? "INVALID_TOPIC" : "INVALID_ARG_CHANNEL");
    }

    private String existingTopic(Request request) {
        String name = name(request, TOPIC);
        if (gateway.catalog().topic(request.context(), name) == null) {
            throw new NsqError("TOPIC_NOT_FOUND", "");
        }
        return name;
    }

    private static long delayMs(Request request) {
        Long ms = Longs.tryParse(request.query().getOrDefault("defer", "0"));
        if (ms == null || ms < 0 || ms > NsqCommand.DELAY_MS_MAX) {
            throw new NsqError("INVALID_DEFER", "");
        }
        return ms;
    }

    private static ByteString checked(ByteString message) {
        if (message.isEmpty() || message.size() > NsqCommand.MESSAGE_BYTES_MAX) {
            throw new NsqError(message.isEmpty() ? "MSG_EMPTY" : "MSG_TOO_BIG", "");
        }
        return message;
    }

    private static List<ByteString> lines(ByteString body) {
        List<ByteString> lines = new ArrayList<>();
        for (String line : Splitter.on('\n').omitEmptyStrings().split(body.toString(ISO_8859_1))) {
            if (lines.size() == NsqCommand.MESSAGES_MAX) {
                throw new NsqError("BODY_TOO_BIG", "");
            }
            lines.add(checked(ByteString.copyFrom(line, ISO_8859_1)));
        }
        return lines;
    }

    private Response refusal(Throwable failure) {
        String code = FutureFailures.of(failure) instanceof NsqError own
                ? own.code
                : switch (Errors.refusal(failure).reason()) {
                    case ERROR_REASON_TOPIC_NOT_FOUND -> "TOPIC_NOT_FOUND";
                    case ERROR_REASON_GROUP_NOT_FOUND -> "CHANNEL_NOT_FOUND";
                    default -> throw Errors.refusal(failure);
                };
        return refusal(
                switch (code) {
                    case "NOT_FOUND", "TOPIC_NOT_FOUND", "CHANNEL_NOT_FOUND" -> 404;
                    case "METHOD_NOT_ALLOWED" -> 405;
                    case "MSG_TOO_BIG", "BODY_TOO_BIG", "BAD_BODY", "BAD_MESSAGE" -> 413;
                    default -> 400;
                },
                code);
    }

    @Override
    public Response refusal(int status, String message) {
        return response(
                status,
                JsonNodeFactory.instance.objectNode().put("message", message).toString());
    }

    private static Response response(int status, String body) {
        return new Response(
                status,
                ByteString.copyFromUtf8(body),
                Map.of(
                        "X-NSQ-Content-Type",
                        "nsq; version=1.0",
                        "Content-Type",
                        (body.startsWith("{") ? "application/json" : "text/plain") + "; charset=utf-8"));
    }
}
