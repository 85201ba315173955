package io.holdfast.client.grpc;

import com.google.protobuf.ByteString;
import io.holdfast.v1.TypedList;
import io.holdfast.v1.TypedTable;
import io.holdfast.v1.TypedValue;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The values of arguments and headers. */
public final class TypedMessages {
    /** The limit of the nodes. */
    private static final int DEPTH_MAX = 24;

    private TypedMessages() {}

    /** An unmodifiable copy, sorted by name, that equals what a node returns for these values. */
    public static Map<String, @Nullable Object> copyOf(Map<String, @Nullable Object> values) {
        return fromProto(toProto(values));
    }

    /** @throws IllegalArgumentException if a value has no type of the API */
    public static Map<String, TypedValue> toProto(Map<String, @Nullable Object> values) {
        return fields(values, 0);
    }

    private static Map<String, TypedValue> fields(Map<?, ?> values, int depth) {
        Map<String, TypedValue> fields = new HashMap<>();
        for (Map.Entry<?, ?> field : values.entrySet()) {
            fields.put(String.valueOf(field.getKey()), value(field.getValue(), depth));
        }
        return fields;
    }

    private static TypedValue value(@Nullable Object value, int depth) {
        if (depth > DEPTH_MAX) {
            throw new IllegalArgumentException("nest lists and maps at most " + DEPTH_MAX + " levels deep");
        }
        TypedValue.Builder typed = TypedValue.newBuilder();
        if (value instanceof String text) {
            typed.setText(ByteString.copyFromUtf8(text));
        } else if (value instanceof Boolean flag) {
            typed.setFlag(flag);
        } else if (value instanceof Long
                || value instanceof Integer
                || value instanceof Short
                || value instanceof Byte) {
            typed.setInt64(((Number) value).longValue());
        } else if (value instanceof Float number) {
            typed.setFloat32(number);
        } else if (value instanceof Double number) {
            typed.setFloat64(number);
        } else if (value instanceof BigDecimal number) {
            typed.setDecimal(number.toPlainString());
        } else if (value instanceof Instant time) {
            typed.setTimestamp(time.getEpochSecond());
        } else if (value instanceof byte[] bytes) {
            typed.setBinary(ByteString.copyFrom(bytes));
        } else if (value instanceof ByteBuffer bytes) {
            typed.setBinary(ByteString.copyFrom(bytes.duplicate()));
        } else if (value instanceof List<?> items) {
            TypedList.Builder list = TypedList.newBuilder();
            items.forEach(item -> list.addValues(value(item, depth + 1)));
            typed.setList(list);
        } else if (value instanceof Map<?, ?> table) {
            typed.setTable(TypedTable.newBuilder().putAllFields(fields(table, depth + 1)));
        } else if (value != null) {
            throw new IllegalArgumentException("use a type that ExchangeAdmin lists for arguments and headers, not "
                    + value.getClass().getName());
        }
        return typed.build();
    }

    static Map<String, @Nullable Object> fromProto(Map<String, TypedValue> fields) {
        Map<String, @Nullable Object> values = new TreeMap<>();
        fields.forEach((name, value) -> values.put(name, fromProto(value)));
        return Collections.unmodifiableMap(values);
    }

    private static @Nullable Object fromProto(TypedValue value) {
        return switch (value.getKindCase()) {
            case FLAG -> value.getFlag();
            case TEXT -> value.getText().isValidUtf8() ? value.getText().toStringUtf8() : bytes(value.getText());
            case BINARY -> bytes(value.getBinary());
            case INT8 -> (long) value.getInt8();
            case UINT8 -> (long) value.getUint8();
            case INT16 -> (long) value.getInt16();
            case UINT16 -> (long) value.getUint16();
            case INT32 -> (long) value.getInt32();
            case UINT32 -> Integer.toUnsignedLong(value.getUint32());
            case INT64 -> value.getInt64();
            case FLOAT32 -> value.getFloat32();
            case FLOAT64 -> value.getFloat64();
            case DECIMAL -> decimal(value.getDecimal());
            case TIMESTAMP -> time(value.getTimestamp());
            case LIST -> list(value.getList());
            case TABLE -> fromProto(value.getTable().getFieldsMap());
            case KIND_NOT_SET -> null;
        };
    }

    private static ByteBuffer bytes(ByteString bytes) {
        return bytes.asReadOnlyByteBuffer();
    }

    /** Another client has chosen the value, so an invalid one must not fail a whole list. */
    private static Object decimal(String text) {
        try {
            return new BigDecimal(text);
        } catch (NumberFormatException e) {
            return text;
        }
    }

    private static Object time(long seconds) {
        boolean fits = seconds >= Instant.MIN.getEpochSecond() && seconds <= Instant.MAX.getEpochSecond();
        return fits ? Instant.ofEpochSecond(seconds) : Long.valueOf(seconds);
    }

    private static List<@Nullable Object> list(TypedList list) {
        List<@Nullable Object> items = new ArrayList<>();
        list.getValuesList().forEach(item -> items.add(fromProto(item)));
        return Collections.unmodifiableList(items);
    }
}
