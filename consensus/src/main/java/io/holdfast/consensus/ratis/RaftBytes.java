package io.holdfast.consensus.ratis;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteOutput;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/** Converts between Holdfast's Protobuf byte strings and those of the Protobuf copy inside Ratis, without copying the bytes. */
public final class RaftBytes {
    private RaftBytes() {}

    public static ByteString of(ByteBuffer bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    /** Nobody may change the result. It is not marked as read-only, because parsers and checksums would then copy it. */
    public static ByteBuffer buffer(ByteString bytes) {
        Pieces pieces = new Pieces();
        try {
            UnsafeByteOperations.unsafeWriteTo(bytes, pieces);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        ByteBuffer last = pieces.last;
        return last != null && last.remaining() == bytes.size() ? last : bytes.asReadOnlyByteBuffer();
    }

    /** Learns in which array a byte string has its bytes. */
    private static final class Pieces extends ByteOutput {
        private @Nullable ByteBuffer last;

        @Override
        public void writeLazy(byte[] array, int offset, int length) {
            last = ByteBuffer.wrap(array, offset, length).slice();
        }

        @Override
        public void writeLazy(ByteBuffer piece) {}

        @Override
        public void write(byte value) {}

        @Override
        public void write(byte[] array, int offset, int length) {}

        @Override
        public void write(ByteBuffer piece) {}
    }
}
