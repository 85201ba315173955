package io.holdfast.protocols.rabbitmq.amqp;

import com.google.protobuf.ByteString;
import io.holdfast.node.message.TypedValues;
import io.holdfast.v1.TypedValue;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Reads and writes AMQP field tables, and keeps the type of each value. The letters of the types are RabbitMQ's, which differ from those of
 * the specification. {@code U} and {@code L}, which some clients send, are read as {@code s} and {@code l}.
 */
final class FieldTables {
    /** In one table, with all that it contains. A value needs much more memory than its bytes on the wire. */
    static final int VALUES_MAX = 10_000;

    private static final Pattern DECIMAL = Pattern.compile("-?[0-9]{1,10}(\\.[0-9]{1,255})?");

    private int values;

    private FieldTables() {}

    static Map<String, TypedValue> read(WireReader in) {
        FieldTables table = new FieldTables();
        Map<String, TypedValue> fields = table.outermost(in.nested());
        in.countValues(table.values);
        return fields;
    }

    /** Reads a table without its size, to the end of the reader. */
    static Map<String, TypedValue> readFields(WireReader in) {
        return new FieldTables().outermost(in);
    }

    private Map<String, TypedValue> outermost(WireReader in) {
        return in.remaining() == 0 ? Map.of() : fields(in, 1);
    }

    /** Of two fields with the same name the first counts, as in RabbitMQ. */
    private Map<String, TypedValue> fields(WireReader in, int depth) {
        Map<String, TypedValue> fields = new LinkedHashMap<>();
        while (in.remaining() > 0) {
            fields.putIfAbsent(in.name(), value(in, depth));
        }
        return fields;
    }

    private List<TypedValue> list(WireReader in, int depth) {
        List<TypedValue> list = new ArrayList<>();
        while (in.remaining() > 0) {
            list.add(value(in, depth));
        }
        return list;
    }

    private TypedValue value(WireReader in, int depth) {
        if (++values > VALUES_MAX) {
            throw WireReader.malformed("a table has more than " + VALUES_MAX + " values");
        }
        int type = in.octet();
        if (type != 'F' && type != 'A') {
            return scalar(type, in).build();
        }
        if (depth >= TypedValues.DEPTH_MAX) {
            throw WireReader.malformed("tables and arrays are more than " + TypedValues.DEPTH_MAX + " levels deep");
        }
        return type == 'F'
                ? TypedValues.of(fields(in.nested(), depth + 1))
                : TypedValues.of(list(in.nested(), depth + 1));
    }

    private static TypedValue.Builder scalar(int type, WireReader in) {
        TypedValue.Builder value = TypedValue.newBuilder();
        return switch (type) {
            case 'S' -> value.setText(in.longBytes());
            case 'x' -> value.setBinary(in.longBytes());
            case 't' -> value.setFlag(in.octet() != 0);
            case 'b' -> value.setInt8((byte) in.octet());
            case 'B' -> value.setUint8(in.octet());
            case 's', 'U' -> value.setInt16((short) in.uint16());
            case 'u' -> value.setUint16(in.uint16());
            case 'I' -> value.setInt32(in.int32());
            case 'i' -> value.setUint32(in.int32());
            case 'l', 'L' -> value.setInt64(in.int64());
            case 'f' -> value.setFloat32(Float.intBitsToFloat(in.int32()));
            case 'd' -> value.setFloat64(Double.longBitsToDouble(in.int64()));
            case 'D' -> {
                int scale = in.octet();
                yield value.setDecimal(BigDecimal.valueOf(in.int32(), scale).toPlainString());
            }
            case 'T' -> value.setTimestamp(in.int64());
            case 'V' -> value;
            default -> throw WireReader.malformed("a table has a value of the unknown type " + type);
        };
    }

    static AmqpFrameWriter write(AmqpFrameWriter out, Map<String, TypedValue> fields) {
        int sizeAt = out.beginSized();
        fields.forEach((name, value) -> write(out.shortText(name), value));
        out.endSized(sizeAt);
        return out;
    }

    private static AmqpFrameWriter write(AmqpFrameWriter out, TypedValue value) {
        return switch (value.getKindCase()) {
            case TEXT -> out.octet('S').longBytes(value.getText());
            case BINARY -> out.octet('x').longBytes(value.getBinary());
            case FLAG -> out.octet('t').flag(value.getFlag());
            case INT8 -> out.octet('b').octet(value.getInt8());
            case UINT8 -> out.octet('B').octet(value.getUint8());
            case INT16 -> out.octet('s').uint16(value.getInt16());
            case UINT16 -> out.octet('u').uint16(value.getUint16());
            case INT32 -> out.octet('I').int32(value.getInt32());
            case UINT32 -> out.octet('i').int32(value.getUint32());
            case INT64 -> out.octet('l').int64(value.getInt64());
            case FLOAT32 -> out.octet('f').int32(Float.floatToRawIntBits(value.getFloat32()));
            case FLOAT64 -> out.octet('d').int64(Double.doubleToRawLongBits(value.getFloat64()));
            case DECIMAL -> writeDecimal(out, value.getDecimal());
            case TIMESTAMP -> out.octet('T').int64(value.getTimestamp());
            case LIST -> writeList(out.octet('A'), value.getList().getValuesList());
            case TABLE -> write(out.octet('F'), value.getTable().getFieldsMap());
            case KIND_NOT_SET -> out.octet('V');
        };
    }

    private static AmqpFrameWriter writeList(AmqpFrameWriter out, List<TypedValue> list) {
        int sizeAt = out.beginSized();
        list.forEach(value -> write(out, value));
        out.endSized(sizeAt);
        return out;
    }

    /** Other protocols can store a decimal that does not fit. It is sent as text. */
    private static AmqpFrameWriter writeDecimal(AmqpFrameWriter out, String text) {
        if (DECIMAL.matcher(text).matches()) {
            BigDecimal number = new BigDecimal(text);
            if (number.unscaledValue().bitLength() < Integer.SIZE) {
                return out.octet('D')
                        .octet(number.scale())
                        .int32(number.unscaledValue().intValue());
            }
        }
        return out.octet('S').longBytes(ByteString.copyFromUtf8(text));
    }
}
