package io.holdfast.protocols.rocketmq;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.consensus.Refusal;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads and writes frames. Invalid input causes a {@link Refusal}. Stateless.
 *
 * <pre>
 * frame:          size of the rest (4), form of the header (1), size of the header (3), header, body
 * binary header:  code (2), language (1), version (2), opaque (4), flags (4), size (4) and remark, size (4) and fields
 * field:          size (2) and name, size (4) and value
 * </pre>
 */
final class FrameCodec {
    static final int FRAME_BYTES_MAX = 16 << 20;
    static final int HEADER_BYTES_MAX = 256 << 10;
    static final int JSON_DEPTH_MAX = 16;
    static final int PREFIX_BYTES = 8;

    private static final List<String> LANGUAGES = List.of(
            "JAVA", "CPP", "DOTNET", "PYTHON", "DELPHI", "ERLANG", "RUBY", "OTHER", "HTTP", "GO", "PHP", "OMS", "RUST",
            "NODE_JS");

    /** Some clients do not escape the separators of properties. */
    private static final ObjectMapper JSON = JsonMapper.builder(JsonFactory.builder()
                    .enable(JsonReadFeature.ALLOW_UNESCAPED_CONTROL_CHARS)
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNestingDepth(JSON_DEPTH_MAX)
                            .maxNameLength(256)
                            .build())
                    .build())
            .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private FrameCodec() {}

    /** The size of the first frame, whose {@link #PREFIX_BYTES} have arrived. */
    static int frameBytes(ByteBuf in) {
        long size = Integer.BYTES + in.getUnsignedInt(in.readerIndex());
        if (size > FRAME_BYTES_MAX || headBytes(in) > Math.min(size, PREFIX_BYTES + HEADER_BYTES_MAX)) {
            throw Refusal.invalid("send frames of at most " + FRAME_BYTES_MAX
                    + " bytes, which include a header of at most " + HEADER_BYTES_MAX);
        }
        return (int) size;
    }

    /** The same without its body. */
    static int headBytes(ByteBuf in) {
        return PREFIX_BYTES + in.getUnsignedMedium(in.readerIndex() + Integer.BYTES + 1);
    }

    /** @param frame has at least the {@link #headBytes}; the rest is the body */
    static RocketMqFrame decode(ByteBuf frame) {
        int form = frame.skipBytes(Integer.BYTES).readByte();
        ByteBuf header = frame.readSlice(frame.readUnsignedMedium());
        ByteString body = ByteString.copyFrom(frame.nioBuffer());
        return switch (form) {
            case 0 -> fromJson(object(ByteBufUtil.getBytes(header)), body);
            case 1 -> fromBinary(header, body);
            default -> throw Refusal.invalid("send a header of the type JSON or ROCKETMQ, not " + form);
        };
    }

    static JsonNode object(byte[] json) {
        try {
            if (JSON.readTree(json) instanceof ObjectNode object) {
                return object;
            }
            throw Refusal.invalid("send an object of JSON");
        } catch (JacksonException e) {
            throw Refusal.invalid("send valid JSON of at most " + JSON_DEPTH_MAX + " levels");
        }
    }

    private static RocketMqFrame fromJson(JsonNode header, ByteString body) {
        if (!header.path("code").isInt()) {
            throw Refusal.invalid("write a code into the header");
        }
        Map<String, String> fields = new HashMap<>();
        for (Map.Entry<String, JsonNode> field : header.path("extFields").properties()) {
            if (!field.getValue().isNull()) {
                fields.put(field.getKey(), field.getValue().asString(""));
            }
        }
        return new RocketMqFrame(
                header.path("code").asInt(0),
                header.path("opaque").asInt(0),
                header.path("flag").asInt(0),
                false,
                header.path("language").asString(""),
                header.path("version").asInt(0),
                header.path("remark").asString(""),
                fields,
                body);
    }

    private static RocketMqFrame fromBinary(ByteBuf header, ByteString body) {
        try {
            int code = header.readShort();
            int language = header.readUnsignedByte();
            int version = header.readShort();
            int opaque = header.readInt();
            int flags = header.readInt();
            String remark = header.readSlice(header.readInt()).toString(UTF_8);
            Map<String, String> fields = new HashMap<>();
            ByteBuf rest = header.readSlice(header.readInt());
            while (rest.isReadable()) {
                fields.put(
                        rest.readSlice(rest.readShort()).toString(UTF_8),
                        rest.readSlice(rest.readInt()).toString(UTF_8));
            }
            return new RocketMqFrame(
                    code,
                    opaque,
                    flags,
                    true,
                    language < LANGUAGES.size() ? LANGUAGES.get(language) : "OTHER",
                    version,
                    remark,
                    fields,
                    body);
        } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
            throw Refusal.invalid("correct the sizes in the binary header");
        }
    }

    /** The result shares a large body. */
    static ByteString encode(RocketMqFrame frame) {
        byte[] header = frame.isBinary() ? toBinary(frame) : toJson(frame);
        ByteBuffer head = ByteBuffer.allocate(PREFIX_BYTES + header.length)
                .putInt(Integer.BYTES + header.length + frame.body().size())
                .putInt((frame.isBinary() ? 1 << 24 : 0) | header.length)
                .put(header);
        return UnsafeByteOperations.unsafeWrap(head.array()).concat(frame.body());
    }

    private static byte[] toJson(RocketMqFrame frame) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);
        try (JsonGenerator json = JSON.createGenerator(bytes)) {
            json.writeStartObject();
            json.writeNumberProperty("code", frame.code());
            json.writeNumberProperty("flag", frame.flags());
            json.writeStringProperty("language", frame.language());
            json.writeNumberProperty("opaque", frame.opaque());
            json.writeNumberProperty("version", frame.version());
            if (!frame.remark().isEmpty()) {
                json.writeStringProperty("remark", frame.remark());
            }
            json.writeObjectPropertyStart("extFields");
            for (Map.Entry<String, String> field : frame.fields().entrySet()) {
                json.writeStringProperty(field.getKey(), field.getValue());
            }
            json.writeEndObject();
            json.writeEndObject();
        }
        return bytes.toByteArray();
    }

    private static byte[] toBinary(RocketMqFrame frame) {
        ByteArrayDataOutput fields = ByteStreams.newDataOutput();
        frame.fields().forEach((name, value) -> {
            byte[] bytes = name.getBytes(UTF_8);
            fields.writeShort(bytes.length);
            fields.write(bytes);
            writeSized(fields, value.getBytes(UTF_8));
        });
        ByteArrayDataOutput header = ByteStreams.newDataOutput();
        header.writeShort(frame.code());
        header.writeByte(LANGUAGES.indexOf(frame.language()));
        header.writeShort(frame.version());
        header.writeInt(frame.opaque());
        header.writeInt(frame.flags());
        writeSized(header, frame.remark().getBytes(UTF_8));
        writeSized(header, fields.toByteArray());
        return header.toByteArray();
    }

    private static void writeSized(ByteArrayDataOutput out, byte[] bytes) {
        out.writeInt(bytes.length);
        out.write(bytes);
    }
}
