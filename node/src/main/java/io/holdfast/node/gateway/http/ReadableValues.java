package io.holdfast.node.gateway.http;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.config.Choices;
import io.holdfast.node.config.StartPositions;
import io.holdfast.node.config.Times;
import io.holdfast.node.config.Units;
import io.holdfast.record.WallClock;
import io.holdfast.v1.Record;
import io.holdfast.v1.Start;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * Turns durations, sizes, times, starts and choices as people type them into the JSON of Protobuf. One instance serves one request, and
 * remembers whether it had to supply the time zone.
 */
final class ReadableValues {
    /** A field of a record instead of the time of delivery: how long from now. */
    static final String DELAY = "delay";

    /** In a request, the zone of times that name none. In an answer, the zone that was used. */
    private static final String ZONE_HEADER = "Time-Zone";

    private static final String DELIVER_AT = "deliverAt";
    private static final Pattern PROTOBUF_NUMBER = Pattern.compile("-?\\d+(\\.0+|(\\.\\d+)?[eE][+-]?\\d{1,2})?");
    private static final Pattern THOUSANDS = Pattern.compile("[1-9]\\d{0,2}\\.000");
    private static final Pattern PROTOBUF_DURATION = Pattern.compile("-?\\d+(\\.\\d+)?s");

    private final String zone;
    private final Instant now;
    private @Nullable ZoneId usedZone;

    /** @param zone empty for UTC */
    ReadableValues(String zone, Instant now) {
        this.zone = zone.isEmpty() ? "UTC" : zone;
        this.now = now;
    }

    static ReadableValues of(RequestHead head) {
        return new ReadableValues(head.header(ZONE_HEADER), WallClock.now());
    }

    /** Whether a time named no zone. */
    boolean hasSuppliedZone() {
        return usedZone != null;
    }

    /** Says in the answer which zone was used, if a time named none. */
    Answer withZone(Answer answer) {
        return usedZone == null ? answer : answer.with(ZONE_HEADER, usedZone.getId());
    }

    /**
     * Replaces the values in the message. Leaves unknown fields to Protobuf.
     *
     * @throws Refusal that names the field and the cause
     */
    void convert(Descriptor type, ObjectNode message) {
        for (Map.Entry<String, JsonNode> entry : message.properties()) {
            FieldDescriptor field = Names.field(type, entry.getKey());
            if (field == null || field.isMapField()) {
                continue;
            }
            if (field.isRepeated() && entry.getValue() instanceof ArrayNode list) {
                for (int i = 0; i < list.size(); i++) {
                    list.set(i, value(field, list.get(i)));
                }
            } else {
                entry.setValue(value(field, entry.getValue()));
            }
        }
        if (type.equals(Record.getDescriptor()) && message.has(DELAY)) {
            delay(message);
        }
    }

    private void delay(ObjectNode record) {
        JsonNode delay = record.remove(DELAY);
        if (delay.isNull()) {
            return;
        }
        if (record.hasNonNull(DELIVER_AT)) {
            throw Refusal.invalid("send either " + DELAY + " or " + DELIVER_AT);
        }
        try {
            String text = delay.asString("");
            // Programs send seconds with any fraction, also negative ones for a time that has passed.
            java.time.Duration wait = text.matches("-?\\d{1,10}(\\.\\d{1,9})?s")
                    ? java.time.Duration.parse("PT" + text)
                    : Units.duration(text);
            record.put(DELIVER_AT, now.plus(wait).toString());
        } catch (IllegalArgumentException e) {
            throw wrong(DELAY, e);
        }
    }

    private JsonNode value(FieldDescriptor field, JsonNode given) {
        boolean isMessage = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
        if (isMessage && given instanceof ObjectNode object) {
            convert(field.getMessageType(), object);
            return given;
        }
        if (!given.isString() && !(isMessage && given.isNumber())) {
            return given;
        }
        String text = given.asString("");
        try {
            return switch (field.getJavaType()) {
                case BOOLEAN -> BooleanNode.valueOf(Choices.isTrue(text));
                case INT, LONG -> isSize(field) && !isNumber(text) ? text(Units.bytes(text)) : given;
                case ENUM -> isNumber(text) ? given : text(choice(field.getEnumType(), text));
                case MESSAGE -> message(field.getMessageType(), given);
                default -> given;
            };
        } catch (IllegalArgumentException e) {
            throw wrong(field.getJsonName(), e);
        }
    }

    private static boolean isSize(FieldDescriptor field) {
        return field.getName().contains("bytes");
    }

    private static boolean isNumber(String text) {
        return PROTOBUF_NUMBER.matcher(text).matches()
                && !THOUSANDS.matcher(text).matches();
    }

    private static String choice(EnumDescriptor type, String text) {
        String prefix = Names.prefix(type);
        String name = text.regionMatches(true, 0, prefix, 0, prefix.length()) ? text.substring(prefix.length()) : text;
        return Choices.of(name, type.getValues(), Names::ofEnum).getName();
    }

    private JsonNode message(Descriptor type, JsonNode given) {
        String text = given.asString("");
        if (type.equals(Duration.getDescriptor())
                && !PROTOBUF_DURATION.matcher(text).matches()) {
            return text(Durations.toString(
                    Durations.fromMillis(Units.longDuration(text).toMillis())));
        }
        if (type.equals(Timestamp.getDescriptor())) {
            return text(time(text));
        }
        return type.equals(Start.getDescriptor()) ? start(text) : given;
    }

    private ObjectNode start(String text) {
        Start start = StartPositions.parse(text.matches("\\d+") ? "@" + text : text, now, this::time);
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        if (start.hasTime()) {
            Timestamp time = start.getTime();
            return json.put(
                    "time",
                    Instant.ofEpochSecond(time.getSeconds(), time.getNanos()).toString());
        }
        return start.hasOffset()
                ? json.put("offset", start.getOffset())
                : json.put(start.getEarliest() ? "earliest" : "latest", true);
    }

    private Instant time(String text) {
        if (Times.hasZone(text)) {
            return Times.parse(text, ZoneId.of("UTC"));
        }
        ZoneId used;
        try {
            used = Times.zone(zone);
        } catch (IllegalArgumentException e) {
            throw wrong("the header " + ZONE_HEADER, e);
        }
        usedZone = used;
        return Times.parse(text, used);
    }

    private static JsonNode text(Object value) {
        return StringNode.valueOf(value.toString());
    }

    private static Refusal wrong(String place, IllegalArgumentException cause) {
        return Refusal.invalid("correct " + place + ": " + cause.getMessage());
    }
}
