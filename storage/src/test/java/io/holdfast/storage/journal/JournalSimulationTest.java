package io.holdfast.storage.journal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random records of several groups, checkpoints, dropped files and crashes, against a model in memory. A crash keeps any of the sectors that
 * the last flush wrote.
 */
class JournalSimulationTest {
    private static final long[] SEEDS = Seeds.many(15);

    @TempDir
    Path root;

    @Test
    void shouldHaveEverythingThatWasFlushed() throws Exception {
        int incomplete = 0;
        for (long seed : SEEDS) {
            Run run = new Run(seed, root.resolve("seed-" + seed));
            try {
                run.run(400);
            } catch (Exception | AssertionError e) {
                throw new AssertionError("replay with -Dholdfast.seed=" + seed + " -Dholdfast.seeds=1", e);
            }
            incomplete += run.incomplete;
        }
        assertThat(incomplete).as("incomplete batches").isGreaterThan(SEEDS.length / 2);
    }

    private static final class Run {
        private final SplittableRandom random;
        private final Path folder;
        private final JournalSettings settings;
        private final UUID[] ids = new UUID[4];
        private Journal journal;
        private JournalModel model = new JournalModel();
        private JournalModel flushed = new JournalModel();
        private int incomplete;
        private int number;
        private long nowMs = System.currentTimeMillis();
        /** Work on files that has not begun yet. */
        private final Queue<Runnable> work = new ArrayDeque<>();

        Run(long seed, Path folder) throws IOException {
            this.random = new SplittableRandom(seed);
            this.folder = folder;
            this.settings = new JournalSettings(
                    1000 + random.nextInt(8000),
                    random.nextInt(2) * 2000,
                    2 + random.nextInt(4),
                    random.nextInt(2000),
                    1 << 20,
                    Duration.ofSeconds(10 + random.nextInt(200)),
                    () -> nowMs);
            for (int i = 0; i < ids.length; i++) {
                ids[i] = new UUID(i, -i);
            }
            open();
        }

        private void open() throws IOException {
            journal = Journal.open(folder, settings, work::add);
            model.checkOpened(journal);
        }

        private void close() throws IOException {
            while (!work.isEmpty()) {
                work.remove().run();
            }
            journal.close();
        }

        void run(int steps) throws IOException {
            for (int step = 0; step < steps; step++) {
                UUID id = ids[random.nextInt(ids.length)];
                if (random.nextInt(8) == 0) {
                    rare(id);
                } else {
                    append(id);
                }
                if (random.nextInt(5) == 0) {
                    flush();
                }
                if (random.nextInt(3) == 0 && !work.isEmpty()) {
                    work.remove().run();
                }
                if (random.nextInt(10) == 0) {
                    nowMs += random.nextInt(5000);
                    flush();
                    journal.shrink();
                }
                if (random.nextInt(10) == 0) {
                    model.check(journal);
                }
            }
            flush();
            close();
            open();
            close();
            delete();
        }

        private void rare(UUID id) throws IOException {
            JournalModel.Group group = model.group(id);
            GroupLog log = open(id, group);
            switch (random.nextInt(8)) {
                case 0 -> {
                    group.term += 1 + random.nextInt(3);
                    group.votedFor = random.nextBoolean() ? null : "node-" + random.nextInt(3);
                    log.vote(group.term, group.votedFor);
                }
                case 1 -> {
                    long from = group.checkpoint + 1 + random.nextInt(group.entries.size() + 1);
                    log.truncate(from);
                    group.entries
                            .subList((int) (from - group.checkpoint - 1), group.entries.size())
                            .clear();
                    group.terms
                            .subList((int) (from - group.checkpoint - 1), group.terms.size())
                            .clear();
                }
                case 2, 3 -> {
                    flush(); // only committed entries are in checkpoints
                    checkpoint(id, group.checkpoint + random.nextInt(group.entries.size() + 1));
                }
                case 4 -> {
                    flush();
                    long index = group.last() + random.nextInt(5);
                    long term = group.termAt(group.last()) + 1;
                    for (JournalModel.Group each : new JournalModel.Group[] {model.group(id), flushed.group(id)}) {
                        each.checkpoint = index;
                        each.checkpointTerm = term;
                        each.entries.clear();
                        each.terms.clear();
                    }
                    log.reset(index, term);
                    flush();
                }
                case 5 -> {
                    journal.delete(id);
                    model.delete(id);
                    flush(); // the caller deletes the checkpoint only after that
                }
                case 6 -> {
                    flush();
                    journal.shrink();
                }
                default -> crash();
            }
        }

        private GroupLog open(UUID id, JournalModel.Group group) throws IOException {
            GroupLog log = journal.group(id);
            if (log.start() < 0) {
                log.open(group.checkpoint, group.checkpointTerm);
            }
            return log;
        }

        private void checkpoint(UUID id, long index) {
            for (JournalModel.Group group : new JournalModel.Group[] {model.group(id), flushed.group(id)}) {
                int count = (int) (index - group.checkpoint);
                group.checkpointTerm = group.termAt(index);
                group.checkpoint = index;
                group.entries.subList(0, count).clear();
                group.terms.subList(0, count).clear();
            }
            journal.group(id).checkpointed(index);
        }

        private void append(UUID id) throws IOException {
            JournalModel.Group group = model.group(id);
            String data = (random.nextInt(10) == 0 ? "members" : "entry") + number++ + "x".repeat(random.nextInt(900));
            long term = group.termAt(group.last()) + random.nextInt(2);
            open(id, group).append(term, JournalModel.isMembers(data), ByteBuffer.wrap(data.getBytes(UTF_8)));
            group.entries.add(data);
            group.terms.add(term);
            if (random.nextInt(3) == 0) {
                journal.group(id).forgetData(group.last());
            }
        }

        private void flush() throws IOException {
            journal.flush();
            flushed = model.copy();
            if (random.nextInt(4) == 0) {
                journal.seal();
            }
        }

        /** Kills the process, or takes the power while the last batch is being written. */
        private void crash() throws IOException {
            if (random.nextBoolean() && journal.unflushedBytes() > 0) {
                Path file = null;
                int bytes = journal.unflushedBytes();
                long begin = journal.placeInBatch(0, 0).position();
                journal.flush();
                try (var files = Files.list(folder)) {
                    file = files.filter(path -> path.toString().endsWith(".journal"))
                            .max(Comparator.naturalOrder())
                            .orElseThrow();
                }
                if (loseSectors(file, begin, bytes)) {
                    model = flushed.copy();
                    incomplete++;
                }
            } else {
                model = flushed.copy();
            }
            close();
            Files.deleteIfExists(folder.resolve("ends")); // a crash would not have written it
            open();
            flushed = model.copy();
        }

        /** Returns whether the batch has changed. */
        private boolean loseSectors(Path path, long begin, int bytes) throws IOException {
            boolean isChanged = false;
            try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                for (long at = begin; at < begin + bytes; at += JournalFile.ALIGNMENT) {
                    if (random.nextInt(3) == 0) {
                        byte[] other = new byte[(int) Math.min(JournalFile.ALIGNMENT, begin + bytes - at)];
                        java.util.Arrays.fill(other, (byte) random.nextInt(2));
                        file.write(ByteBuffer.wrap(other), at);
                        isChanged = true;
                    }
                }
                if (random.nextInt(3) == 0) {
                    file.truncate(begin + random.nextInt(bytes));
                    isChanged = true;
                }
            }
            return isChanged;
        }

        private void delete() throws IOException {
            try (var files = Files.walk(folder)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
