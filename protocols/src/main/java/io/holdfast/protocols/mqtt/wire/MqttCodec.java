package io.holdfast.protocols.mqtt.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttEncoder;
import io.netty.handler.codec.mqtt.MqttIdentifierRejectedException;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttUnacceptableProtocolVersionException;
import io.netty.handler.codec.mqtt.MqttVersion;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Netty's decoder and encoder, for whole MQTT packets. They work only in a pipeline, and keep the version in its channel. A connection reads
 * and writes without them in its pipeline, so each thread has an embedded channel for each version. Any thread.
 */
final class MqttCodec {
    private static final int LENGTH_BYTES_MAX = 4;
    private static final int MORE_LENGTH = 0x80;
    private static final int DUP = 0x08;
    private static final UnpooledByteBufAllocator HEAP = new UnpooledByteBufAllocator(false, true);
    private static final ThreadLocal<Map<MqttVersion, MqttCodec>> OF_THREAD =
            ThreadLocal.withInitial(() -> new EnumMap<>(MqttVersion.class));

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private @Nullable MqttMessage decoded;
    private @Nullable ByteBuf encoded;

    private MqttCodec() {
        channel.config().setAllocator(HEAP);
        channel.pipeline()
                .addLast(new Encoded(), MqttEncoder.INSTANCE)
                .addLast(new MqttDecoder(Integer.MAX_VALUE, Integer.MAX_VALUE), new Decoded());
    }

    private static MqttCodec of(MqttVersion version) {
        return OF_THREAD.get().computeIfAbsent(version, missing -> {
            MqttCodec codec = new MqttCodec();
            codec.write(MqttMessageBuilders.connect()
                    .protocolVersion(missing)
                    .clientId("version")
                    .build());
            return codec;
        });
    }

    /**
     * The size of the first packet with its fixed header; 0 if the header is not whole yet.
     *
     * @throws MqttError if its length cannot be read
     */
    static int packetBytes(ByteBuf arrived) {
        int length = 0;
        for (int count = 1; count < arrived.readableBytes(); count++) {
            int next = arrived.getUnsignedByte(arrived.readerIndex() + count);
            length |= (next & ~MORE_LENGTH) << (7 * (count - 1));
            if (next < MORE_LENGTH) {
                return 1 + count + length;
            }
            if (count == LENGTH_BYTES_MAX) {
                throw MqttError.malformed("the length of the packet has more than " + count + " bytes");
            }
        }
        return 0;
    }

    /** Where a packet continues after its length, counted from its reader index. */
    static int fixedHeaderBytes(ByteBuf packet) {
        int last = 1;
        while (packet.getUnsignedByte(packet.readerIndex() + last) >= MORE_LENGTH) {
            last++;
        }
        return last + 1;
    }

    static boolean isConnect(ByteBuf packet) {
        return packet.getUnsignedByte(packet.readerIndex()) >> 4 == MqttMessageType.CONNECT.value();
    }

    /** @throws MqttError if the packet is malformed */
    static MqttConnectMessage decodeConnect(ByteBuf packet) {
        MqttConnectMessage connect = (MqttConnectMessage) new MqttCodec().read(packet);
        if (connect.variableHeader().version() == MqttVersion.MQTT_5.protocolLevel()) {
            RepeatedProperties.refuse(connect, packet);
        }
        return connect;
    }

    /**
     * Decodes any packet after CONNECT. A payload shares the bytes of the packet, and need not be released.
     *
     * @throws MqttError if the packet is malformed, or is another CONNECT
     */
    static MqttMessage decode(ByteBuf packet, MqttVersion version) {
        if (isConnect(packet)) {
            throw MqttError.violation("send CONNECT only once");
        }
        int first = packet.getUnsignedByte(packet.readerIndex());
        if (version == MqttVersion.MQTT_3_1 && first >> 4 != MqttMessageType.PUBLISH.value()) {
            packet.setByte(packet.readerIndex(), first & ~DUP); // that version marks each packet that it repeats
        }
        MqttMessage message;
        try {
            message = of(version).read(packet);
        } catch (MqttError e) {
            OF_THREAD.get().remove(version); // its decoder waits for more bytes, or ignores them
            throw e;
        }
        if (version == MqttVersion.MQTT_5) {
            RepeatedProperties.refuse(message, packet);
        }
        return message;
    }

    private MqttMessage read(ByteBuf packet) {
        ByteBuf bytes = Unpooled.unreleasableBuffer(packet.slice());
        channel.pipeline().fireChannelRead(bytes);
        MqttMessage message = decoded;
        decoded = null;
        if (message == null) {
            throw MqttError.malformed("the packet ends inside a field");
        }
        if (message.decoderResult().isFailure()) {
            throw translate(message.decoderResult().cause());
        }
        return message;
    }

    private static MqttError translate(Throwable failure) {
        if (failure instanceof MqttUnacceptableProtocolVersionException) {
            return new MqttError(ReasonCode.UNSUPPORTED_PROTOCOL_VERSION, "use MQTT 3.1, 3.1.1 or 5");
        }
        if (failure instanceof MqttIdentifierRejectedException) {
            return new MqttError(ReasonCode.CLIENT_IDENTIFIER_NOT_VALID, "send a client id");
        }
        return MqttError.malformed(String.valueOf(failure.getMessage()));
    }

    static byte[] encode(MqttMessage message, MqttVersion version) {
        return of(version).write(message);
    }

    /** The same bytes as the start of a packet that has so many more. */
    static byte[] lengthened(byte[] packet, int moreBytes) {
        int from = fixedHeaderBytes(Unpooled.wrappedBuffer(packet));
        ByteBuf start = HEAP.heapBuffer(packet.length + LENGTH_BYTES_MAX).writeByte(packet[0]);
        for (int length = packet.length - from + moreBytes; length > 0; length >>= 7) {
            start.writeByte(length < MORE_LENGTH ? length : length | MORE_LENGTH);
        }
        return ByteBufUtil.getBytes(start.writeBytes(packet, from, packet.length - from));
    }

    private byte[] write(MqttMessage message) {
        channel.pipeline().write(message, channel.voidPromise());
        channel.checkException();
        ByteBuf bytes = Objects.requireNonNull(encoded);
        encoded = null;
        try {
            return ByteBufUtil.getBytes(bytes);
        } finally {
            bytes.release();
        }
    }

    private final class Decoded extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (decoded == null) {
                decoded = (MqttMessage) message;
            }
        }
    }

    private final class Encoded extends ChannelOutboundHandlerAdapter {
        @Override
        public void write(ChannelHandlerContext context, Object bytes, ChannelPromise promise) {
            encoded = (ByteBuf) bytes;
        }
    }
}
