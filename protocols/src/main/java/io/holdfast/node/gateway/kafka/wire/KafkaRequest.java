package io.holdfast.node.gateway.kafka.wire;

import io.holdfast.protocols.kafka.ResponseMemory;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;

/**
 * A request as it was sent.
 *
 * @param version in which the client wants the response, too
 * @param clientId for operators
 * @param isKnown false if the client asks for versions in a version that is too new. The response then has version 0
 */
public record KafkaRequest(
        KafkaApi api, short version, int correlationId, String clientId, ApiMessage body, boolean isKnown) {
    private static final short VERSIONS_UNKNOWN = 0;

    /**
     * Reads a request without its length. Only the records of a produce request refer to the buffer.
     *
     * @throws RuntimeException if the bytes are not a request that the gateway answers
     */
    public static KafkaRequest read(ByteBuffer bytes) {
        short key = bytes.getShort(bytes.position());
        short version = bytes.getShort(bytes.position() + Short.BYTES);
        KafkaApi api = KafkaApi.of(key);
        if (api == null) {
            throw new IllegalArgumentException("request " + key + " is not supported");
        }
        boolean isKnown = version >= api.oldest && version <= api.newest;
        if (!isKnown && api != KafkaApi.API_VERSIONS) {
            throw new IllegalArgumentException(api + " version " + version + " is not supported");
        }
        RequestReader in = new RequestReader(bytes, api == KafkaApi.PRODUCE);
        RequestHeaderData header = new RequestHeaderData();
        header.read(in, api.requestHeader(version));
        ApiMessage body = api.newRequest();
        if (isKnown) {
            body.read(in, version);
        }
        String client = header.clientId();
        return new KafkaRequest(
                api,
                isKnown ? version : VERSIONS_UNKNOWN,
                header.correlationId(),
                client == null ? "" : client,
                body,
                isKnown);
    }

    /** The response with its length. It refers to the records instead of copying them, so the caller must send or release it. */
    public ByteBuf response(ApiMessage response) {
        if (!(response instanceof FetchedRecords fetched)) {
            return Unpooled.wrappedBuffer(parts(response, ByteBuffer::allocate).toArray(ByteBuffer[]::new));
        }
        // The fields are outside the heap too: otherwise Netty copies the whole response.
        ResponseMemory memory = fetched.memory();
        try {
            return memory.asResponse(parts(response, memory::take));
        } catch (RuntimeException | Error e) {
            memory.close();
            throw e;
        }
    }

    private List<ByteBuffer> parts(ApiMessage response, IntFunction<ByteBuffer> forFields) {
        OldVersions.adapt(response, version);
        ResponseHeaderData header = new ResponseHeaderData().setCorrelationId(correlationId);
        short headerVersion = api.responseHeader(version);
        ObjectSerializationCache cache = new ObjectSerializationCache();
        MessageSizeAccumulator size = new MessageSizeAccumulator();
        header.addSize(size, cache, headerVersion);
        response.addSize(size, cache, version);
        Parts out = new Parts(forFields.apply(Integer.BYTES + size.sizeExcludingZeroCopy()));
        out.writeInt(size.totalSize());
        header.write(out, cache, headerVersion);
        response.write(out, cache, version);
        return out.all();
    }

    /** Writes fields into one buffer, and notes where records belong between them. */
    private static final class Parts extends ByteBufferAccessor {
        private final List<ByteBuffer> parts = new ArrayList<>();
        private int fieldsFrom;

        Parts(ByteBuffer fields) {
            super(fields);
        }

        @Override
        public void writeByteBuffer(ByteBuffer records) {
            if (records.hasRemaining()) {
                endFields();
                parts.add(records.duplicate());
            }
        }

        private void endFields() {
            if (buffer().position() > fieldsFrom) { // Netty counts an empty part as one in the heap
                parts.add(buffer().slice(fieldsFrom, buffer().position() - fieldsFrom));
            }
            fieldsFrom = buffer().position();
        }

        List<ByteBuffer> all() {
            endFields();
            return parts;
        }
    }
}
