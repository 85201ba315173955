package io.holdfast.cli.backup;

import io.holdfast.node.config.ConfigException;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Encrypts the files of another store, also while they are scratch files. Each file is bound to its name. Its header names the key and has
 * a checksum, which tells a wrong key from damage. The format is in docs/formats/backup.md.
 *
 * @param keys the last one encrypts
 */
record EncryptedStore(BackupStore store, List<BackupKey> keys) implements BackupStore {
    private static final byte[] MAGIC = "HOLDFAST ENCRYPTED 1\n".getBytes(StandardCharsets.US_ASCII);
    private static final int HEADER_BYTES = MAGIC.length + Long.BYTES + Integer.BYTES;
    private static final int BUFFER_BYTES = 256 << 10;

    static boolean isEncrypted(byte[] file) {
        return Arrays.equals(Arrays.copyOf(file, MAGIC.length), MAGIC);
    }

    @Override
    public OutputStream write(Path scratch, String name) throws IOException {
        BackupKey key = keys.get(keys.size() - 1);
        OutputStream file = new BufferedOutputStream(store.write(scratch, name), BUFFER_BYTES);
        file.write(header(key.id()));
        try {
            return key.cipher().newEncryptingStream(file, binding(name));
        } catch (GeneralSecurityException e) {
            file.close();
            throw new IOException("cannot encrypt " + name + ": " + e.getMessage(), e);
        }
    }

    private static byte[] header(long keyId) {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).put(MAGIC).putLong(keyId);
        CRC32C crc = new CRC32C();
        crc.update(header.array(), 0, header.position());
        return header.putInt((int) crc.getValue()).array();
    }

    private static byte[] binding(String name) {
        return BatchFile.withoutEnd(name).getBytes(StandardCharsets.UTF_8);
    }

    /** @throws ConfigException if the folder is not encrypted, or if the file needs another key */
    @Override
    public InputStream open(String name) throws IOException {
        InputStream file = new BufferedInputStream(store.open(name), BUFFER_BYTES);
        try {
            BackupKey key = keyOf(name, Arrays.copyOf(file.readNBytes(HEADER_BYTES), HEADER_BYTES));
            return new Decrypted(key.cipher().newDecryptingStream(file, binding(name)), name);
        } catch (GeneralSecurityException e) {
            file.close();
            throw new IOException("cannot decrypt " + name + ": " + e.getMessage(), e);
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    private BackupKey keyOf(String name, byte[] header) throws IOException {
        if (name.equals(BackupFolder.OWNER) && header[0] == '{') {
            throw new ConfigException(
                    "leave out --key-file, or name a new folder: the backups in " + store + " are not encrypted");
        }
        long id = ByteBuffer.wrap(header).getLong(MAGIC.length);
        if (!Arrays.equals(header, header(id))) {
            throw new IOException(name + " is damaged: it does not start like an encrypted file");
        }
        return keys.stream()
                .filter(key -> key.id() == id)
                .findAny()
                .orElseThrow(() -> new ConfigException("wrong key: " + name + " in " + store + " needs the key "
                        + HexFormat.of().toHexDigits(id) + ", but the key file has " + keys));
    }

    /** Names the file in errors. */
    private static final class Decrypted extends FilterInputStream {
        private final String name;

        Decrypted(InputStream in, String name) {
            super(in);
            this.name = name;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            try {
                return in.read(into, offset, length);
            } catch (IOException e) {
                boolean isChanged = e.getCause() instanceof GeneralSecurityException;
                throw new IOException(
                        name + " is damaged: " + (isChanged ? "it was changed, shortened or renamed" : e.getMessage()),
                        e);
            }
        }
    }

    @Override
    public Hold hold() throws IOException {
        return store.hold();
    }

    @Override
    public Optional<String> anyFile() throws IOException {
        return store.anyFile();
    }

    @Override
    public boolean has(String name) throws IOException {
        return store.has(name);
    }

    @Override
    public List<String> list(String folder) throws IOException {
        return store.list(folder);
    }

    @Override
    public Path scratch(String folder) throws IOException {
        return store.scratch(folder);
    }

    @Override
    public void put(Path written, String name) throws IOException {
        store.put(written, name);
    }

    @Override
    public void close() throws IOException {
        store.close();
    }

    @Override
    public String toString() {
        return store.toString();
    }
}
