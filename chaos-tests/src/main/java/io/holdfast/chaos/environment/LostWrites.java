package io.holdfast.chaos.environment;

import static io.holdfast.chaos.environment.WriteJournal.CREATE;
import static io.holdfast.chaos.environment.WriteJournal.DELETE;
import static io.holdfast.chaos.environment.WriteJournal.PAGE_BYTES;
import static io.holdfast.chaos.environment.WriteJournal.RENAME;

import io.holdfast.chaos.environment.WriteJournal.Change;
import io.holdfast.chaos.environment.WriteJournal.Fate;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Restores files to their state after a loss of power: without unflushed writes, and without writes whose flush failed, unless their pages
 * were written and flushed later. It reads the journal of faults.c, which describes the layout.
 */
final class LostWrites {
    private static final int SECTOR_BYTES = 512;

    private final Path folder;
    private final WriteJournal journal;
    private final Map<Long, Path> files = new HashMap<>();

    private LostWrites(Path folder, Path data) throws IOException {
        this.folder = folder;
        journal = new WriteJournal(folder);
        findFiles(data);
    }

    /**
     * Undoes the unflushed changes below {@code data}, and empties the journal.
     *
     * @param tornBy seed that chooses the writes that stay; 0: none stay
     * @return number of changes that were undone completely or in part
     */
    static int undo(Path folder, Path data, long tornBy) throws IOException {
        LostWrites lost = new LostWrites(folder, data);
        if (!Files.exists(lost.journal.file())) {
            return 0;
        }
        int undone;
        try (FileChannel old = FileChannel.open(lost.journal.file(), StandardOpenOption.READ)) {
            undone = lost.undoUnsynced(old, tornBy);
            undone += lost.undoDoomed(old);
        }
        WriteJournal.clear(folder);
        return undone;
    }

    private int undoUnsynced(FileChannel old, long tornBy) throws IOException {
        Random random = new Random(tornBy);
        int undone = 0;
        for (List<Change> writes : journal.unsyncedWrites()) {
            undone += tornBy == 0 ? undoAll(writes, old) : tear(writes, old, random);
        }
        List<Change> names = journal.unsyncedNames();
        for (int i = names.size() - 1; i >= 0; i--) {
            undoName(names.get(i));
        }
        return undone + names.size();
    }

    private int undoAll(List<Change> writes, FileChannel old) throws IOException {
        for (int i = writes.size() - 1; i >= 0; i--) {
            undoWrite(writes.get(i), old, 0, false);
        }
        return writes.size();
    }

    /**
     * Keeps some of the unflushed writes to a file: either the first ones and perhaps a part of the next one, or random pages, because a
     * kernel writes pages in any order.
     */
    private int tear(List<Change> writes, FileChannel old, Random random) throws IOException {
        int afterNewSize = writes.size();
        while (afterNewSize > 0 && writes.get(afterNewSize - 1).written() > 0) {
            afterNewSize--;
        }
        if (afterNewSize < writes.size() && random.nextBoolean()) {
            return losePages(writes.subList(afterNewSize, writes.size()), old, random);
        }
        int whole = random.nextInt(writes.size());
        int undone = undoAll(writes.subList(whole + 1, writes.size()), old);
        undoWrite(writes.get(whole), old, random.nextBoolean() ? random.nextDouble() : 0, random.nextBoolean());
        return undone + 1;
    }

    private int losePages(List<Change> writes, FileChannel old, Random random) throws IOException {
        double share = random.nextDouble();
        TreeSet<Long> kept = new TreeSet<>();
        writes.stream()
                .flatMapToLong(Change::pages)
                .sorted()
                .distinct()
                .filter(page -> random.nextDouble() < share)
                .forEach(kept::add);
        int undone = 0;
        for (int i = writes.size() - 1; i >= 0; i--) {
            undone += undoPages(writes.get(i), old, kept) ? 1 : 0;
        }
        Path file = files.get(writes.get(0).inode());
        if (file != null && Files.exists(file) && random.nextBoolean()) {
            long end = kept.isEmpty() ? 0 : (kept.last() + 1) * PAGE_BYTES;
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                channel.truncate(Math.max(writes.get(0).oldSize(), end));
            }
        }
        return undone;
    }

    private int undoDoomed(FileChannel old) throws IOException {
        int undone = 0;
        for (List<Fate> fates : journal.failed()) {
            Set<Long> durablePages = new HashSet<>();
            boolean isLast = true;
            for (int i = fates.size() - 1; i >= 0; i--) {
                Change change = fates.get(i).change();
                if (!fates.get(i).doomed()) {
                    change.pages().forEach(durablePages::add);
                    isLast = false;
                } else if (isLast) {
                    undoWrite(change, old, 0, false);
                    undone++;
                } else if (undoPages(change, old, durablePages)) {
                    undone++;
                }
            }
        }
        return undone;
    }

    /** Files may have been renamed since, so they are identified by their inodes. */
    private void findFiles(Path data) throws IOException {
        try (Stream<Path> all = Stream.concat(Files.walk(data), Files.list(folder))) {
            for (Path one : all.filter(Files::isRegularFile).toList()) {
                files.put(((Number) Files.getAttribute(one, "unix:ino")).longValue(), one);
            }
        }
    }

    /**
     * Undoes a write, or its last part.
     *
     * @param keptShare share of the write that stays
     * @param inPages whether the kept part ends at the end of a page
     */
    private void undoWrite(Change change, FileChannel old, double keptShare, boolean inPages) throws IOException {
        Path file = files.get(change.inode());
        if (file == null || !Files.exists(file)) {
            return; // deleted for good
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            boolean grew = channel.size() > change.oldSize();
            long written = grew ? channel.size() - change.offset() : change.length();
            // A disk replaces a sector as a whole.
            boolean isAtomic =
                    !grew && change.offset() / SECTOR_BYTES == (change.offset() + written - 1) / SECTOR_BYTES;
            long end = change.offset() + (isAtomic ? 0 : (long) (written * keptShare));
            long from = Math.max(change.offset(), inPages ? end / PAGE_BYTES * PAGE_BYTES : end);
            long kept = from - change.offset();
            if (kept < change.length()) {
                ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(change.length() - kept));
                readFully(old, bytes, change.bytesAt() + kept);
                writeFully(channel, bytes.flip(), from);
            }
            channel.truncate(Math.max(change.oldSize(), kept > 0 ? from : 0));
        }
    }

    /**
     * Undoes the pages of a write that were not written to disk later. The size of the file does not change.
     *
     * @return whether there were any
     */
    private boolean undoPages(Change change, FileChannel old, Set<Long> durablePages) throws IOException {
        Path file = files.get(change.inode());
        if (file == null || !Files.exists(file)) {
            return false;
        }
        boolean undone = false;
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            for (long page :
                    change.pages().filter(page -> !durablePages.contains(page)).toArray()) {
                long from = Math.max(change.offset(), page * PAGE_BYTES);
                long to =
                        Math.min(Math.min(change.offset() + change.written(), (page + 1) * PAGE_BYTES), channel.size());
                if (from < to) {
                    ByteBuffer bytes =
                            ByteBuffer.allocate(Math.toIntExact(to - from)); // zeros, where nothing was before
                    long before = change.offset() + change.length();
                    if (from < before) {
                        bytes.limit(Math.toIntExact(Math.min(to, before) - from));
                        readFully(old, bytes, change.bytesAt() + from - change.offset());
                    }
                    writeFully(channel, bytes.clear(), from);
                    undone = true;
                }
            }
        }
        return undone;
    }

    private static void readFully(FileChannel channel, ByteBuffer into, long position) throws IOException {
        long start = position - into.position();
        while (into.hasRemaining() && channel.read(into, start + into.position()) >= 0) {}
    }

    private static void writeFully(FileChannel channel, ByteBuffer bytes, long position) throws IOException {
        long start = position - bytes.position();
        while (bytes.hasRemaining()) {
            channel.write(bytes, start + bytes.position());
        }
    }

    private void undoName(Change change) throws IOException {
        Path path = Path.of(change.path());
        switch ((int) change.type()) {
            case CREATE -> Files.deleteIfExists(path);
            case RENAME -> {
                if (Files.isRegularFile(path)) {
                    return; // the rename has failed, or the process was killed before it
                }
                Path to = Path.of(change.to());
                if (Files.exists(to)) {
                    move(to, path);
                }
                if (change.inode() == 1) {
                    move(saved(change.offset()), to);
                }
            }
            case DELETE -> move(saved(change.offset()), path);
            default -> throw new IOException("the journal in " + folder + " has a record of type " + change.type());
        }
    }

    private Path saved(long number) {
        return folder.resolve("saved-" + number);
    }

    private void move(Path from, Path to) throws IOException {
        if (!Files.exists(from)) {
            return;
        }
        Files.createDirectories(to.toAbsolutePath().getParent());
        Files.move(from, to, StandardCopyOption.REPLACE_EXISTING);
        files.replaceAll((inode, file) -> file.equals(from) ? to : file);
    }
}
