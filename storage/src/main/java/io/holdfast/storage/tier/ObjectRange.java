package io.holdfast.storage.tier;

import io.holdfast.storage.log.Checksums;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;

/**
 * The index or one piece of an object: the unit of downloads.
 *
 * @param crc CRC32C of its bytes
 */
public record ObjectRange(String name, long position, int bytes, int crc) {
    /** @throws DamagedObjectException if the store answers, but not with these bytes */
    public ByteBuffer download(ObjectStore store) throws IOException {
        byte[] content = new byte[bytes];
        try (InputStream in = store.read(name, position, bytes)) {
            if (in.readNBytes(content, 0, bytes) < bytes) {
                throw new DamagedObjectException(store, name, "ends before position " + (position + bytes));
            }
        } catch (NoSuchFileException e) {
            throw new DamagedObjectException(store, name, "is missing");
        }
        if (Checksums.crc32c(ByteBuffer.wrap(content)) != crc) {
            throw new DamagedObjectException(store, name, "does not match its checksum after position " + position);
        }
        return ByteBuffer.wrap(content);
    }
}
