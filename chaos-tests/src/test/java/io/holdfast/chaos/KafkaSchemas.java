package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.HostAndPort;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import javax.net.ssl.SSLContext;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.ResponseHeader;

/** Writes requests and reads responses of any version, with only the fields that Kafka's schema of that version has. */
final class KafkaSchemas {
    private KafkaSchemas() {}

    /** A connection to the first node of a secured cluster. */
    static Socket login(RunningCluster cluster, String user, String password) throws IOException {
        SSLContext tls = HttpCaller.trusting(cluster).tls();
        HostAndPort address = HostAndPort.fromString(cluster.kafkaAddress(1));
        Socket socket = tls.getSocketFactory().createSocket(address.getHost(), address.getPort());
        socket.setSoTimeout((int) RunningCluster.PATIENCE.toMillis());
        socket.setTcpNoDelay(true);
        exchange(
                socket,
                ApiKeys.SASL_HANDSHAKE,
                (short) 1,
                request(ApiKeys.SASL_HANDSHAKE.messageType.requestSchemas()[1], Map.of("mechanism", "PLAIN")));
        Struct login = new Struct(ApiKeys.SASL_AUTHENTICATE.messageType.requestSchemas()[0])
                .set("auth_bytes", ByteBuffer.wrap(("\0" + user + "\0" + password).getBytes(UTF_8)));
        assertThat(errors(exchange(socket, ApiKeys.SASL_AUTHENTICATE, (short) 0, login)))
                .isEmpty();
        return socket;
    }

    static Struct exchange(Socket socket, ApiKeys key, short version, Struct request) throws IOException {
        RequestHeader header = new RequestHeader(key, version, "client", 1);
        ByteBuffer head = MessageUtil.toByteBufferAccessor(header.data(), header.headerVersion())
                .buffer();
        int size = head.remaining() + request.sizeOf();
        ByteBuffer frame =
                ByteBuffer.allocate(Integer.BYTES + size).putInt(size).put(head);
        request.writeTo(frame);
        socket.getOutputStream().write(frame.array());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        ByteBuffer response = ByteBuffer.wrap(in.readNBytes(in.readInt()));
        ResponseHeader.parse(response, key.responseHeaderVersion(version));
        return key.messageType.responseSchemas()[version].read(response);
    }

    /**
     * A request with one element in each list, except for lists of what to forget.
     *
     * @param values by the name of a field. The key "" has the value of other texts. Other numbers are 0. Null or an array replaces a list
     */
    static Struct request(Schema schema, Map<String, Object> values) {
        Struct struct = new Struct(schema);
        for (BoundField field : schema.fields()) {
            struct.set(field, value(field.def.name, field.def.type, values));
        }
        return struct;
    }

    private static Object value(String name, Type type, Map<String, Object> values) {
        if (type instanceof TaggedFields) {
            return new TreeMap<>();
        }

        Object whole = values.getOrDefault(name, "");
        if (whole == null || whole instanceof Object[] || whole instanceof ByteBuffer) {
            return whole;
        }
        if (type instanceof Schema nested) {
            return request(nested, values);
        }
        if (type.isArray()) {
            return name.startsWith("forgotten")
                    ? new Object[0]
                    : new Object[] {value(name, type.arrayElementType().orElseThrow(), values)};
        }
        if (type.toString().endsWith("STRING")) {
            return values.getOrDefault(name, type.isNullable() && !name.equals("name") ? null : values.get(""));
        }
        if (type.toString().endsWith("RECORDS")) {
            return MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]));
        }
        Number number = values.get(name) instanceof Number given ? given : 0;
        return switch (type.toString()) {
            case "BOOLEAN" -> false;
            case "INT8" -> number.byteValue();
            case "INT16" -> number.shortValue();
            case "INT32" -> number.intValue();
            case "INT64" -> number.longValue();
            case "FLOAT64" -> number.doubleValue();
            case "UUID" -> values.get("topic_id");
            default -> ByteBuffer.allocate(0);
        };
    }

    /** The error codes at any depth of a response. */
    static Set<Short> errors(Object value) {
        Set<Short> errors = new TreeSet<>();
        if (value instanceof Object[] list) {
            for (Object element : list) {
                errors.addAll(errors(element));
            }
        } else if (value instanceof Struct struct) {
            for (BoundField field : struct.schema().fields()) {
                if (field.def.name.endsWith("error_code") && struct.get(field) instanceof Short code && code != 0) {
                    errors.add(code);
                } else {
                    errors.addAll(errors(struct.get(field)));
                }
            }
        }
        return errors;
    }
}
