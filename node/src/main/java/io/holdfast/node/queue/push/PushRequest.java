package io.holdfast.node.queue.push;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.CharMatcher;
import com.google.protobuf.util.Timestamps;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.node.message.RecordAttributes;
import io.holdfast.v1.Delivery;
import io.holdfast.v1.PushConfig;
import io.holdfast.v1.PushFormat;
import io.holdfast.v1.Record;
import io.holdfast.v1.StoredRecord;
import java.io.ByteArrayInputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.Base64;
import java.util.Locale;
import java.util.regex.Pattern;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** The HTTP request that delivers one record, in the formats of Google Pub/Sub. It does not change after its creation. */
final class PushRequest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String METADATA = "x-goog-pubsub-";

    /** Headers that frame or route a request, or say who sends it. A publisher must not choose them. */
    private static final Pattern RESERVED =
            Pattern.compile("host|content-length|transfer-encoding|te|trailer|connection|keep-alive|upgrade|expect"
                    + "|http2-settings|proxy(-.*)?|authorization|cookie|user-agent|via|forwarded|x-forwarded-.*"
                    + "|x-real-ip|x-http-method.*|x-method-override|x-(original|rewrite)-url|" + METADATA + ".*");

    private static final Pattern NAME = Pattern.compile("[\\w!#$%&'*+.^`|~-]+");
    private static final Pattern VALUE = Pattern.compile("[\\p{Print}\\t]*");

    private final HttpRequest.Builder http;

    PushRequest(GroupRow group, Delivery delivery) {
        PushConfig push = group.getConfig().getPush();
        boolean hasHeaders = push.getFormat() == PushFormat.PUSH_FORMAT_RAW_WITH_HEADERS;
        boolean isRaw = hasHeaders || push.getFormat() == PushFormat.PUSH_FORMAT_RAW;
        byte[] body = isRaw ? delivery.getRecord().getRecord().getValue().toByteArray() : wrapped(group, delivery);
        http = HttpRequest.newBuilder(URI.create(URI.create(push.getEndpoint()).toASCIIString()))
                .header("user-agent", "Holdfast")
                .header("content-type", isRaw ? "application/octet-stream" : "application/json")
                .POST(inParts(body));
        if (hasHeaders) {
            addHeaders(group, delivery.getRecord());
        }
    }

    /** {@link BodyPublishers#ofByteArray} would hold a second copy, which the budget does not count. */
    private static BodyPublisher inParts(byte[] body) {
        return body.length == 0
                ? BodyPublishers.noBody()
                : BodyPublishers.fromPublisher(
                        BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(body)), body.length);
    }

    private static byte[] wrapped(GroupRow group, Delivery delivery) {
        Record record = delivery.getRecord().getRecord();
        ObjectNode body = JSON.createObjectNode();
        if (!group.getConfig().getUnlimitedFailures()) { // Pub/Sub counts only with a dead-letter policy
            body.put("deliveryAttempt", delivery.getFailureCount() + 1);
        }
        ObjectNode message = body.putObject("message");
        RecordAttributes.attributes(record)
                .forEach((name, value) ->
                        message.withObjectProperty("attributes").put(name, value));
        if (!record.getValue().isEmpty()) {
            message.put("data", record.getValue().toByteArray());
        }
        String id = RecordAttributes.id(delivery.getRecord());
        message.put("messageId", id).put("message_id", id);
        if (!record.getKey().isEmpty()) {
            message.put("orderingKey", RecordAttributes.orderingKey(record));
        }
        String time = Timestamps.toString(delivery.getRecord().getAppendTime());
        message.put("publishTime", time).put("publish_time", time);
        body.put("subscription", subscription(group));
        return JSON.writeValueAsBytes(body);
    }

    private static String subscription(GroupRow group) {
        String chosen = group.getConfig().getPush().getSubscription();
        return chosen.isEmpty() ? group.getName() : chosen;
    }

    private void addHeaders(GroupRow group, StoredRecord stored) {
        RecordAttributes.attributes(stored.getRecord()).forEach((name, value) -> {
            // Some servers take an underscore for a hyphen.
            if (!RESERVED.matcher(name.toLowerCase(Locale.ROOT).replace('_', '-'))
                    .matches()) {
                setIfValid(name, value);
            }
        });
        setIfValid(METADATA + "subscription-name", subscription(group));
        setIfValid(METADATA + "message-id", RecordAttributes.id(stored));
        setIfValid(METADATA + "publish-time", Timestamps.toString(stored.getAppendTime()));
        if (!stored.getRecord().getKey().isEmpty()) {
            setIfValid(METADATA + "ordering-key", RecordAttributes.orderingKey(stored.getRecord()));
        }
    }

    /** Java sends only ASCII in headers. Other text becomes an encoded word of RFC 2047. */
    private void setIfValid(String name, String value) {
        String text = value.trim();
        if (!CharMatcher.ascii().matchesAllOf(text)) {
            text = "=?UTF-8?B?" + Base64.getEncoder().encodeToString(text.getBytes(UTF_8)) + "?=";
        }
        if (NAME.matcher(name).matches() && VALUE.matcher(text).matches()) {
            http.setHeader(name, text);
        }
    }

    HttpRequest toHttp() {
        return http.build();
    }
}
