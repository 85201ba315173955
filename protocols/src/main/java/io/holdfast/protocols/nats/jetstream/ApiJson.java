package io.holdfast.protocols.nats.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.CharMatcher;
import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.record.WallClock;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Predicate;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads the JSON of requests, and writes that of replies. An absent field has the zero of its type, and one of another type throws an {@link ApiError}. */
final class ApiJson {
    private static final int BYTES_MAX = 256 << 10;
    private static final int DEPTH_MAX = 32;
    /** Earlier versions have stored deeper JSON. */
    private static final int STORED_DEPTH_MAX = 1000;

    private static final int NAME_BYTES_MAX = 255;
    private static final CharMatcher NOT_IN_NAME = CharMatcher.anyOf(" .*>").or(CharMatcher.javaIsoControl());
    private static final ObjectMapper OF_REQUESTS = mapper(DEPTH_MAX);
    private static final ObjectMapper OF_STORED = mapper(STORED_DEPTH_MAX);

    private ApiJson() {}

    private static ObjectMapper mapper(int depthMax) {
        return JsonMapper.builder(JsonFactory.builder()
                        .streamReadConstraints(StreamReadConstraints.builder()
                                .maxNestingDepth(depthMax)
                                .build())
                        .streamWriteConstraints(StreamWriteConstraints.builder()
                                .maxNestingDepth(depthMax)
                                .build())
                        .build())
                .enable(DeserializationFeature.USE_LONG_FOR_INTS)
                .build();
    }

    static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    /** Without a string in between, which would take several times the memory of a large message. */
    static byte[] bytes(JsonNode json) {
        return OF_STORED.writeValueAsBytes(json);
    }

    static ObjectNode parse(byte[] body) {
        ApiError.badIf(body.length > BYTES_MAX, 10003, "a request may have " + BYTES_MAX + " bytes");
        return parse(OF_REQUESTS, body);
    }

    static ObjectNode parseStored(ByteString declaration) {
        return parse(OF_STORED, declaration.toByteArray());
    }

    private static ObjectNode parse(ObjectMapper mapper, byte[] body) {
        try {
            return typed(mapper.readTree(body), JsonNode::isObject) instanceof ObjectNode json ? json : object();
        } catch (StreamConstraintsException e) {
            throw new ApiError(
                    400, 10025, "invalid JSON: it has more than " + DEPTH_MAX + " levels, or a huge number or name");
        } catch (JacksonException e) {
            throw ApiError.invalidJson();
        }
    }

    private static JsonNode typed(JsonNode value, Predicate<JsonNode> hasType) {
        if (value.isMissingNode() || value.isNull()) {
            return MissingNode.getInstance();
        }
        if (!hasType.test(value)) {
            throw ApiError.invalidJson();
        }
        return value;
    }

    static String text(JsonNode json, String name) {
        return typed(json.path(name), JsonNode::isString).asString();
    }

    static long number(JsonNode json, String name) {
        return typed(json.path(name), JsonNode::isIntegralNumber).asLong();
    }

    static long unsigned(JsonNode json, String name) {
        return typed(json.path(name), value -> value.isIntegralNumber() && value.asLong() >= 0)
                .asLong();
    }

    static boolean flag(JsonNode json, String name) {
        return typed(json.path(name), JsonNode::isBoolean).asBoolean();
    }

    static List<String> texts(JsonNode json, String name) {
        return Streams.stream(typed(json.path(name), JsonNode::isArray))
                .map(one -> typed(one, JsonNode::isString).asString())
                .toList();
    }

    static List<Long> numbers(JsonNode json, String name) {
        return Streams.stream(typed(json.path(name), JsonNode::isArray))
                .map(one -> typed(one, JsonNode::isIntegralNumber).asLong())
                .toList();
    }

    /** @param choices the default comes first */
    static String choice(JsonNode json, String name, String... choices) {
        return typed(json.path(name), value -> List.of(choices).contains(value.asString("")))
                .asString(choices[0]);
    }

    /** Copies the fields that are not zero or empty. */
    static void copy(JsonNode from, ObjectNode to, Predicate<JsonNode> hasType, String... names) {
        for (String name : names) {
            if (isSet(typed(from.path(name), hasType))) {
                to.set(name, from.get(name));
            }
        }
    }

    static boolean isTextList(JsonNode value) {
        return value.isArray() && Streams.stream(value).allMatch(JsonNode::isString);
    }

    static boolean isTextMap(JsonNode value) {
        return value.isObject() && Streams.stream(value).allMatch(JsonNode::isString);
    }

    static void refuseIfSet(JsonNode json, String... names) {
        for (String name : names) {
            if (isSet(json.path(name))
                    && !Set.of("none", "default").contains(json.path(name).asString(""))) {
                throw ApiError.unsupported(name);
            }
        }
    }

    private static boolean isSet(JsonNode value) {
        return value.isString() ? !value.asString().isEmpty() : !value.isEmpty() || value.asBoolean(false);
    }

    /** Whether a stream or a consumer can have this name. */
    static boolean isName(String name) {
        return !name.isEmpty() && name.getBytes(UTF_8).length <= NAME_BYTES_MAX && NOT_IN_NAME.matchesNoneOf(name);
    }

    static boolean hasPathSeparator(String name) {
        return name.contains("/") || name.contains("\\");
    }

    /** In RFC 3339. An absent time is the zero of Go. */
    static String time(Timestamp time) {
        Timestamp shown = time.equals(Timestamp.getDefaultInstance()) ? Timestamps.MIN_VALUE : time;
        return Instant.ofEpochSecond(shown.getSeconds(), shown.getNanos()).toString();
    }

    static String now() {
        return time(Timestamps.fromMillis(WallClock.millis()));
    }

    /** One page of a list, from the {@code offset} of the request on. */
    static <T> CompletableFuture<ObjectNode> page(
            JsonNode request,
            String name,
            List<T> all,
            int size,
            Function<T, CompletableFuture<? extends JsonNode>> show) {
        long offset = Math.min(unsigned(request, "offset"), all.size());
        List<CompletableFuture<JsonNode>> items = all.stream()
                .skip(offset)
                .limit(size)
                .map(one -> show.apply(one).<JsonNode>handle((shown, failure) -> {
                    if (failure != null && ApiError.of(failure, 0).status() != 404) {
                        throw new CompletionException(FutureFailures.of(failure));
                    }
                    return failure == null ? shown : MissingNode.getInstance(); // it was deleted meanwhile
                }))
                .toList();
        return GrpcFutures.all(items).thenApply(shown -> {
            ObjectNode page =
                    object().put("total", all.size()).put("offset", offset).put("limit", size);
            shown.stream().filter(one -> !one.isMissingNode()).forEach(page.putArray(name)::add);
            return page;
        });
    }

    static Timestamp parseTime(String text) {
        try {
            return Timestamps.fromMillis(OffsetDateTime.parse(text).toInstant().toEpochMilli());
        } catch (DateTimeException | ArithmeticException | IllegalArgumentException e) {
            throw ApiError.invalidJson();
        }
    }
}
