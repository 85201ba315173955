package io.holdfast.cli.backup;

import com.google.common.io.Closeables;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.holdfast.cli.backup.Snapshot.ItemsPart;
import io.holdfast.cli.copy.Pages;
import io.holdfast.client.ExportedPage;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/** The sessions, retained messages, gaps or scheduled records of a backup: see docs/formats/backup.md. Only one page is in memory at a time. */
record ItemFile(BackupStore store, String name) {

    /**
     * @param pages exports the page with a token
     * @return null, and no file, if there are no items
     */
    @Nullable
    ItemsPart write(Function<String, ExportedPage> pages, BackupStore.Hold hold) throws IOException {
        return write(Pages.of(pages).iterator(), hold);
    }

    @Nullable
    ItemsPart write(Iterator<byte[]> items, BackupStore.Hold hold) throws IOException {
        if (!items.hasNext()) {
            return null;
        }
        Path scratch = store.scratch(store.folder(name));
        try {
            CRC32C crc = new CRC32C();
            long count = 0;
            try (OutputStream file = new CheckedOutputStream(store.write(scratch, name), crc)) {
                CodedOutputStream out = CodedOutputStream.newInstance(file);
                for (; items.hasNext(); count++) {
                    out.writeByteArrayNoTag(items.next());
                }
                out.flush();
            }
            hold.check();
            store.put(scratch, name);
            return new ItemsPart(count, (int) crc.getValue());
        } finally {
            Files.deleteIfExists(scratch);
        }
    }

    /** @throws IOException if the file is missing or damaged */
    void check(ItemsPart part) throws IOException {
        CRC32C crc = new CRC32C();
        try (InputStream file = new CheckedInputStream(store.open(name), crc)) {
            file.transferTo(OutputStream.nullOutputStream());
        }
        if ((int) crc.getValue() != part.crc32c()) {
            throw new IOException(name + " is damaged: it does not match its checksum");
        }
    }

    /**
     * {@link #check} the file first, and close the stream. It throws {@link UncheckedIOException}.
     *
     * @param part null if the backup has no such file
     */
    Stream<byte[]> read(@Nullable ItemsPart part) {
        if (part == null) {
            return Stream.empty();
        }
        InputStream file = unchecked(() -> store.open(name));
        CodedInputStream in = CodedInputStream.newInstance(file);
        return LongStream.range(0, part.count())
                .mapToObj(i -> unchecked(() -> {
                    in.resetSizeCounter(); // or it ends after 2 GiB
                    return in.readByteArray();
                }))
                .onClose(() -> Closeables.closeQuietly(file));
    }

    /** Reads from a backup. */
    interface Read<T> {
        T get() throws IOException;
    }

    static <T> T unchecked(Read<T> read) {
        try {
            return read.get();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
