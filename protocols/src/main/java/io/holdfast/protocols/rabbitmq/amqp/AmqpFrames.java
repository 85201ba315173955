package io.holdfast.protocols.rabbitmq.amqp;

/**
 * The layout and the limits of AMQP frames. Numbers are big-endian.
 *
 * <pre>
 * type (1)  channel (2)  size (4)  payload (size)  0xCE
 * </pre>
 */
final class AmqpFrames {
    static final int METHOD = 1;
    static final int HEADER = 2;
    static final int BODY = 3;
    static final int HEARTBEAT = 8;
    static final int END = 0xCE;

    static final int HEAD_BYTES = 7;
    /** What a frame has besides its payload. */
    static final int OVERHEAD = HEAD_BYTES + 1;

    static final int BYTES_MIN = 4_096;
    static final int BYTES_MAX = 128 << 10;
    static final int CHANNELS_MAX = 2_047;
    static final int SHORT_TEXT_BYTES_MAX = 255;

    private AmqpFrames() {}
}
