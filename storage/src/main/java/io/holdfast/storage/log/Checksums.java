package io.holdfast.storage.log;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** The checksum of stored and transferred bytes. */
public final class Checksums {
    private Checksums() {}

    /** The CRC-32C of the remaining bytes. The buffer keeps its position. */
    public static int crc32c(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate());
        return (int) crc.getValue();
    }
}
