package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.client.ReceivedMessage;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.RecordPosition;
import io.holdfast.record.RecordHeader;
import io.holdfast.subject.RecordSubjects;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Records as text. */
public final class RecordText {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String BASE64 = "_base64";
    private static final int BRIEF_CHARACTERS = 60;
    private static final RecordPosition NOWHERE = new RecordPosition("", 0, 0, 0, false, "");

    private RecordText() {}

    /** A record as a JSON object. Bytes that are not UTF-8 are in base64. */
    public static ObjectNode json(ReceivedRecord record) {
        ObjectNode object = JSON.createObjectNode();
        object.put("topic", record.topic());
        object.put("partition", record.partition());
        object.put("offset", record.offset());
        object.put("time", Instant.ofEpochMilli(record.timestampMs()).toString());
        object.put("append_time", Instant.ofEpochMilli(record.appendTimeMs()).toString());
        if (RecordSubjects.subject(record.headers()) != null) {
            object.put("subject", record.subject());
        }
        if (record.replyTo() != null) {
            object.put("reply_to", record.replyTo());
        }
        put(object, "key", record.key());
        put(object, "value", record.value());
        if (!record.headers().isEmpty()) {
            ArrayNode headers = object.putArray("headers"); // names may repeat, and their order may matter
            for (RecordHeader header : record.headers()) {
                put(headers.addObject().put("name", header.name()), "value", header.value());
            }
        }
        return object;
    }

    /** The fields of a record, and those of a message. A live message has no place. */
    public static ObjectNode json(ReceivedMessage message) {
        RecordPosition at = Objects.requireNonNullElse(message.stored(), NOWHERE);
        ObjectNode object = JSON.createObjectNode().put("subject", message.subject());
        object.setAll(json(new ReceivedRecord(
                at.topic(),
                0,
                at.partition(),
                at.offset(),
                message.timestampMs(),
                at.appendTimeMs(),
                message.key(),
                message.value(),
                message.headers())));
        if (message.stored() == null) {
            object.remove(List.of("topic", "partition", "offset", "append_time"));
        }
        if (message.replyTo() != null) {
            object.put("reply_to", message.replyTo());
        }
        if (message.isLastValue()) {
            object.put("last_value", true);
        }
        return object;
    }

    /** The beginning of a key or value on one line, for a table; - if there is none. */
    public static String brief(byte @Nullable [] bytes) {
        if (bytes == null) {
            return "-";
        }
        String text = new String(bytes, UTF_8).replaceAll("\\p{Cntrl}", " ");
        return text.codePointCount(0, text.length()) <= BRIEF_CHARACTERS
                ? text
                : text.substring(0, text.offsetByCodePoints(0, BRIEF_CHARACTERS)) + "...";
    }

    private static void put(ObjectNode object, String name, byte @Nullable [] bytes) {
        if (bytes == null) {
            object.putNull(name);
            return;
        }
        try {
            object.put(name, UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
        } catch (CharacterCodingException e) {
            object.put(name + BASE64, Base64.getEncoder().encodeToString(bytes));
        }
    }
}
