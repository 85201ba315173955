package io.holdfast.node.schema.format.avro;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.holdfast.node.schema.format.FieldKind;
import io.holdfast.node.schema.format.SchemaWalk;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.DecimalNode;
import tools.jackson.databind.node.LongNode;
import tools.jackson.databind.node.StringNode;

/**
 * Converts between the readable form of a logical type and the JSON of its underlying type. There, bytes are the
 * characters U+0000 to U+00FF.
 */
final class AvroLogicalTypes {
    /** A decimal with a higher precision stays bytes. */
    private static final int PRECISION_MAX = 1000;

    private static final int DECIMAL_BITS_MAX = 3400;
    private static final long NANOS_PER_SECOND = 1_000_000_000;
    private static final Pattern DECIMAL = Pattern.compile("-?\\d{1,1000}(\\.\\d{1,1000})?");
    private static final Pattern UUID_TEXT = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    private enum Form {
        PLAIN,
        DECIMAL,
        UUID,
        DATE,
        TIME,
        TIMESTAMP,
        LOCAL_TIMESTAMP
    }

    private AvroLogicalTypes() {}

    private static Form form(Schema type) {
        LogicalType logical = type.getLogicalType();
        return switch (logical == null ? "" : logical.getName()) {
            case "decimal" -> decimal(type).getPrecision() <= PRECISION_MAX ? Form.DECIMAL : Form.PLAIN;
            case "uuid" -> type.getType() == Schema.Type.FIXED ? Form.UUID : Form.PLAIN;
            case "date" -> Form.DATE;
            case "time-millis", "time-micros" -> Form.TIME;
            case "timestamp-millis", "timestamp-micros", "timestamp-nanos" -> Form.TIMESTAMP;
            case "local-timestamp-millis", "local-timestamp-micros", "local-timestamp-nanos" -> Form.LOCAL_TIMESTAMP;
            default -> Form.PLAIN;
        };
    }

    static JsonNode readable(Schema type, JsonNode raw, SchemaWalk walk) {
        return switch (form(type)) {
            case PLAIN -> raw;
            case DECIMAL -> {
                byte[] bytes = raw.asString().getBytes(ISO_8859_1);
                BigInteger unscaled = bytes.length == 0 ? BigInteger.ZERO : new BigInteger(bytes);
                if (unscaled.bitLength() > DECIMAL_BITS_MAX) {
                    throw walk.error("the decimal has more than " + PRECISION_MAX + " digits");
                }
                yield DecimalNode.valueOf(new BigDecimal(unscaled, decimal(type).getScale()));
            }
            case UUID -> {
                ByteBuffer bytes = ISO_8859_1.encode(raw.asString());
                yield StringNode.valueOf(new UUID(bytes.getLong(), bytes.getLong()).toString());
            }
            case DATE -> StringNode.valueOf(LocalDate.ofEpochDay(raw.asLong()).toString());
            case TIME -> {
                OffsetDateTime time = time(type, raw);
                yield time.toLocalDate().equals(LocalDate.EPOCH)
                        ? StringNode.valueOf(DateTimeFormatter.ISO_LOCAL_TIME.format(time))
                        : raw;
            }
            case TIMESTAMP -> StringNode.valueOf(time(type, raw).toInstant().toString());
            case LOCAL_TIMESTAMP -> StringNode.valueOf(DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(time(type, raw)));
        };
    }

    private static OffsetDateTime time(Schema type, JsonNode raw) {
        long perSecond = ticksPerSecond(type);
        long nanos = raw.asLong() % perSecond * (NANOS_PER_SECOND / perSecond);
        return Instant.ofEpochSecond(raw.asLong() / perSecond, nanos).atOffset(ZoneOffset.UTC);
    }

    /** Empty if the type cannot hold the value without loss. A date or a time may also be given as its number. */
    static Optional<JsonNode> raw(Schema type, JsonNode value) {
        Form form = form(type);
        if (form == Form.PLAIN || (form != Form.DECIMAL && !value.isString())) {
            return Optional.of(value);
        }
        String text = value.asString("");
        try {
            return switch (form) {
                case DECIMAL ->
                    value.isNumber() || DECIMAL.matcher(text).matches()
                            ? unscaled(type, new BigDecimal(text))
                            : Optional.empty();
                case UUID ->
                    UUID_TEXT.matcher(text).matches()
                            ? Optional.of(bytes(HexFormat.of().parseHex(text.replace("-", ""))))
                            : Optional.empty();
                case DATE -> Optional.of(LongNode.valueOf(LocalDate.parse(text).toEpochDay()));
                case TIME ->
                    Optional.of(ticks(
                            type, LocalTime.parse(text).atDate(LocalDate.EPOCH).atOffset(ZoneOffset.UTC)));
                case LOCAL_TIMESTAMP ->
                    Optional.of(ticks(type, LocalDateTime.parse(text).atOffset(ZoneOffset.UTC)));
                default -> Optional.of(ticks(type, OffsetDateTime.parse(text)));
            };
        } catch (DateTimeException | ArithmeticException e) {
            return Optional.empty();
        }
    }

    private static Optional<JsonNode> unscaled(Schema type, BigDecimal number) {
        BigDecimal scaled = number.setScale(decimal(type).getScale());
        byte[] digits = scaled.unscaledValue().toByteArray();
        int size = type.getType() == Schema.Type.FIXED ? type.getFixedSize() : digits.length;
        if (scaled.precision() > decimal(type).getPrecision() || size < digits.length || size > PRECISION_MAX) {
            return Optional.empty();
        }
        byte[] padded = new byte[size];
        Arrays.fill(padded, (byte) (number.signum() < 0 ? -1 : 0));
        System.arraycopy(digits, 0, padded, size - digits.length, digits.length);
        return Optional.of(bytes(padded));
    }

    private static JsonNode ticks(Schema type, OffsetDateTime time) {
        BigDecimal seconds = BigDecimal.valueOf(time.toEpochSecond()).add(BigDecimal.valueOf(time.getNano(), 9));
        return LongNode.valueOf(
                seconds.multiply(BigDecimal.valueOf(ticksPerSecond(type))).longValueExact());
    }

    static JsonNode bytes(byte[] bytes) {
        return StringNode.valueOf(new String(bytes, ISO_8859_1));
    }

    /** Absent without a readable form. A number for a date is more likely a spreadsheet's, which begins in 1900. */
    static Optional<Set<FieldKind>> kinds(Schema type) {
        return switch (form(type)) {
            case PLAIN -> Optional.empty();
            case DECIMAL -> Optional.of(Set.of(FieldKind.NUMBER));
            case UUID -> Optional.of(Set.of());
            case DATE -> Optional.of(Set.of(FieldKind.DATE));
            case TIME -> Optional.of(Set.of(FieldKind.INTEGER));
            case TIMESTAMP, LOCAL_TIMESTAMP -> Optional.of(Set.of(FieldKind.TIMESTAMP, FieldKind.INTEGER));
        };
    }

    /** Describes the readable form, if the type has one. */
    static Optional<String> expectation(Schema type) {
        return Optional.ofNullable(
                        switch (form(type)) {
                            case PLAIN -> null;
                            case DECIMAL ->
                                "with precision " + decimal(type).getPrecision() + " and scale "
                                        + decimal(type).getScale();
                            case UUID -> "such as \"123e4567-e89b-12d3-a456-426614174000\"";
                            case DATE -> "such as \"2024-12-31\"";
                            case TIME -> "such as \"23:59:00.123\"";
                            case TIMESTAMP -> "such as \"2024-12-31T23:59:00.123Z\"";
                            case LOCAL_TIMESTAMP -> "such as \"2024-12-31T23:59:00.123\"";
                        })
                .map(detail -> "a " + type.getLogicalType().getName() + " " + detail);
    }

    private static LogicalTypes.Decimal decimal(Schema type) {
        return (LogicalTypes.Decimal) type.getLogicalType();
    }

    private static long ticksPerSecond(Schema type) {
        String name = type.getLogicalType().getName();
        return name.endsWith("millis") ? 1000 : name.endsWith("micros") ? 1_000_000 : NANOS_PER_SECOND;
    }
}
