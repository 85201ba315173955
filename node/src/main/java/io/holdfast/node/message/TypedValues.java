package io.holdfast.node.message;

import com.google.protobuf.ByteString;
import io.holdfast.v1.TypedList;
import io.holdfast.v1.TypedTable;
import io.holdfast.v1.TypedValue;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Makes and reads the values of AMQP's headers and arguments. */
public final class TypedValues {
    /** Lists and tables lie at most so deep in each other. Protobuf reads 100 levels, and a table takes three. */
    public static final int DEPTH_MAX = 24;

    public static final TypedValue NULL = TypedValue.getDefaultInstance();

    private TypedValues() {}

    public static TypedValue of(String text) {
        return of(ByteString.copyFromUtf8(text));
    }

    public static TypedValue of(ByteString text) {
        return TypedValue.newBuilder().setText(text).build();
    }

    public static TypedValue of(long number) {
        return TypedValue.newBuilder().setInt64(number).build();
    }

    public static TypedValue of(boolean flag) {
        return TypedValue.newBuilder().setFlag(flag).build();
    }

    public static TypedValue of(List<TypedValue> values) {
        return TypedValue.newBuilder()
                .setList(TypedList.newBuilder().addAllValues(values))
                .build();
    }

    public static TypedValue of(Map<String, TypedValue> fields) {
        return TypedValue.newBuilder()
                .setTable(TypedTable.newBuilder().putAllFields(fields))
                .build();
    }

    /** The value of an integer of any width; null for other kinds. */
    public static @Nullable Long integer(TypedValue value) {
        return switch (value.getKindCase()) {
            case INT8 -> (long) value.getInt8();
            case UINT8 -> (long) value.getUint8();
            case INT16 -> (long) value.getInt16();
            case UINT16 -> (long) value.getUint16();
            case INT32 -> (long) value.getInt32();
            case UINT32 -> Integer.toUnsignedLong(value.getUint32());
            case INT64 -> value.getInt64();
            default -> null;
        };
    }

    /** The value for people and for protocols without types. Lists and tables are JSON. */
    public static String describe(TypedValue value) {
        return TypedText.write(value, new StringBuilder()).toStringUtf8();
    }
}
