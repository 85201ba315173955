package io.holdfast.cli.backup;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Longs;
import com.google.crypto.tink.StreamingAead;
import com.google.crypto.tink.subtle.AesGcmHkdfStreaming;
import io.holdfast.cli.PrivateFile;
import io.holdfast.node.config.ConfigException;
import io.holdfast.storage.log.DurableDirectory;
import io.holdfast.text.TextFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;

/** A key that encrypts backups. A key file has one key in each line, and the last one is for new files. Any thread. */
final class BackupKey {
    private static final int BYTES = 32;
    private static final int SEGMENT_BYTES = 4096;
    private static final int FILE_MEBIBYTES_MAX = 1;

    private final byte[] secret;
    private final long id;

    private BackupKey(byte[] secret) {
        this.secret = secret;
        this.id = Longs.fromByteArray(Hashing.hmacSha256(secret)
                .hashString("holdfast backup key", StandardCharsets.US_ASCII)
                .asBytes());
    }

    static BackupKey random() {
        byte[] secret = new byte[BYTES];
        new SecureRandom().nextBytes(secret);
        return new BackupKey(secret);
    }

    /** @throws ConfigException if the file has no key, or has other text. The message never quotes it */
    static List<BackupKey> read(Path file) {
        return parse(text(file), file);
    }

    private static String text(Path file) {
        try {
            return TextFile.read(file, FILE_MEBIBYTES_MAX);
        } catch (IOException e) {
            throw notKeys(String.valueOf(e.getMessage()));
        }
    }

    private static List<BackupKey> parse(String text, Path file) {
        List<BackupKey> keys = new ArrayList<>();
        List<String> lines = text.lines().map(String::strip).toList();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (line.matches("\\p{XDigit}{64}")) {
                keys.add(new BackupKey(HexFormat.of().parseHex(line)));
            } else if (line.matches("[A-Za-z0-9+/]{43}=?")) {
                keys.add(new BackupKey(Base64.getDecoder().decode(line)));
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                throw notKeys("line " + (i + 1) + " of " + file + " is not a key");
            }
        }
        if (keys.isEmpty()) {
            throw notKeys(file + " has no key");
        }
        return keys;
    }

    private static ConfigException notKeys(String cause) {
        return new ConfigException(
                cause
                        + ". A key file is text with 32 random bytes in Base64 or hexadecimal, as holdfast backup key create writes it");
    }

    /** Writes a new key file that only its owner can read. It is on disk when this returns. */
    void create(Path file) throws IOException {
        try {
            PrivateFile.create(file);
        } catch (FileAlreadyExistsException e) {
            throw new ConfigException("name a new file, or use holdfast backup key rotate: " + file + " exists");
        }
        Files.writeString(file, entry(), StandardOpenOption.SYNC);
        DurableDirectory.force(folderOf(file));
    }

    /** Adds this key to a key file, which keeps its owner and permissions. A crash leaves the old file or the new one. */
    void addTo(Path file) throws IOException {
        String text = text(file);
        parse(text, file);
        Path real = file.toRealPath();
        Path next = real.resolveSibling(real.getFileName() + "." + this);
        try {
            Files.copy(real, next, StandardCopyOption.COPY_ATTRIBUTES);
            Files.writeString(
                    next,
                    text.stripTrailing() + "\n" + entry(),
                    StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.SYNC);
            Files.move(next, real, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(next);
        }
        DurableDirectory.force(folderOf(real));
    }

    private static Path folderOf(Path file) {
        return Objects.requireNonNull(file.toAbsolutePath().getParent());
    }

    private String entry() {
        return "# key " + this + " for Holdfast backups\n" + Base64.getEncoder().encodeToString(secret) + "\n";
    }

    /** Names the key, and tells nothing about it. */
    long id() {
        return id;
    }

    StreamingAead cipher() throws GeneralSecurityException {
        return new AesGcmHkdfStreaming(secret, "HmacSha256", BYTES, SEGMENT_BYTES, 0);
    }

    @Override
    public String toString() {
        return HexFormat.of().toHexDigits(id);
    }
}
