package io.holdfast.node.queue.push;

import com.google.protobuf.util.Timestamps;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.node.message.RecordAttributes;
import io.holdfast.v1.Delivery;
import io.holdfast.v1.PushConfig;
import io.holdfast.v1.PushFormat;
import io.holdfast.v1.Record;
import io.holdfast.v1.StoredRecord;
import java.net.URI;
import java.util.Locale;
import java.util.regex.Pattern;
import org.apache.hc.client5.http.classic.methods.HttpPost;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** The HTTP request that delivers one record, in the formats of Google Pub/Sub. For one call. */
final class PushRequest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String METADATA = "x-goog-pubsub-";

    /** Headers that frame or route a request, or say who sends it. A publisher must not choose them. */
    private static final Pattern RESERVED =
            Pattern.compile("host|content-length|transfer-encoding|te|trailer|connection|keep-alive|upgrade|expect"
                    + "|http2-settings|proxy(-.*)?|authorization|cookie|user-agent|via|forwarded|x-forwarded-.*"
                    + "|x-real-ip|x-http-method.*|x-method-override|x-(original|rewrite)-url|" + METADATA + ".*");

    private static final Pattern NAME = Pattern.compile("[\\w!#$%&'*+.^`|~-]+");
    private static final Pattern VALUE = Pattern.compile("[\\t\\P{Cntrl}]*");

    private final HttpPost http;

    PushRequest(GroupRow group, Delivery delivery) {
        PushConfig push = group.getConfig().getPush();
        http = new HttpPost(URI.create(push.getEndpoint()).toASCIIString());
        boolean hasHeaders = push.getFormat() == PushFormat.PUSH_FORMAT_RAW_WITH_HEADERS;
        boolean isRaw = hasHeaders || push.getFormat() == PushFormat.PUSH_FORMAT_RAW;
        byte[] body = isRaw ? delivery.getRecord().getRecord().getValue().toByteArray() : wrapped(group, delivery);
        http.setEntity(new ByteArrayEntity(body, null));
        http.setHeader("user-agent", "Holdfast");
        http.setHeader("content-type", isRaw ? "application/octet-stream" : "application/json");
        if (hasHeaders) {
            addHeaders(group, delivery.getRecord());
        }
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

    private void setIfValid(String name, String value) {
        if (NAME.matcher(name).matches() && VALUE.matcher(value.trim()).matches()) {
            http.setHeader(name, value.trim());
        }
    }

    HttpPost toHttp() {
        return http;
    }
}
