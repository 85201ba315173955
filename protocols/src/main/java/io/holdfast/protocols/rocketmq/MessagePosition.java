package io.holdfast.protocols.rocketmq;

import java.util.HexFormat;

/** What stands for RocketMQ's offset in the commit log: 0 (1 bit), whether it is in a retry topic (1), partition (16), offset (46). */
record MessagePosition(boolean isRetry, int partition, long offset) {
    private static final int OFFSET_BITS = 46;
    private static final long RETRY = 1L << 62;
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    static MessagePosition of(long bits) {
        return new MessagePosition(
                (bits & RETRY) != 0, (int) (bits >>> OFFSET_BITS) & 0xFFFF, bits & ((1L << OFFSET_BITS) - 1));
    }

    long bits() {
        return (isRetry ? RETRY : 0) | ((long) partition << OFFSET_BITS) | offset;
    }

    /** @param prefix for the id that clients call offsetMsgId, the {@link RocketMqSession#storeHost} */
    String id(byte[] prefix) {
        return HEX.formatHex(prefix) + HEX.toHexDigits(bits());
    }
}
