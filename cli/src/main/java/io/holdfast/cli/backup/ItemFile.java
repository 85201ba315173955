package io.holdfast.cli.backup;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.holdfast.cli.backup.Snapshot.ItemsPart;
import io.holdfast.client.ExportedPage;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/** The sessions, retained messages or gaps of a backup: see docs/formats/backup.md. Only one page is in memory at a time. */
record ItemFile(BackupStore store, String name) {
    private static final int CALL_ITEMS = 1000;
    private static final int CALL_BYTES = 512 << 10;

    /**
     * @param pages exports the page with a token
     * @return null, and no file, if there are no items
     */
    @Nullable
    ItemsPart write(Function<String, ExportedPage> pages, BackupStore.Hold hold) throws IOException {
        Path scratch = store.scratch(store.folder(name));
        try {
            CRC32C crc = new CRC32C();
            long count = 0;
            try (OutputStream file = new CheckedOutputStream(store.write(scratch, name), crc)) {
                CodedOutputStream out = CodedOutputStream.newInstance(file);
                String next = "";
                do {
                    ExportedPage page = pages.apply(next);
                    for (byte[] item : page.items()) {
                        out.writeByteArrayNoTag(item);
                    }
                    count += page.items().size();
                    next = page.nextPage();
                } while (!next.isEmpty());
                out.flush();
            }
            if (count == 0) {
                return null;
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
     * Hands the items over in lists that fit into a call. {@link #check} the file first.
     *
     * @return the sum of the results of the calls
     */
    long restore(ItemsPart part, ToIntFunction<List<byte[]>> call) throws IOException {
        long restored = 0;
        List<byte[]> items = new ArrayList<>();
        int bytes = 0;
        try (InputStream file = store.open(name)) {
            CodedInputStream in = CodedInputStream.newInstance(file);
            for (long i = 0; i < part.count(); i++) {
                in.resetSizeCounter(); // or it ends after 2 GiB
                byte[] item = in.readByteArray();
                if (items.size() == CALL_ITEMS || (!items.isEmpty() && bytes + item.length > CALL_BYTES)) {
                    restored += call.applyAsInt(items);
                    items = new ArrayList<>();
                    bytes = 0;
                }
                items.add(item);
                bytes += item.length;
            }
        }
        return restored + call.applyAsInt(items);
    }
}
