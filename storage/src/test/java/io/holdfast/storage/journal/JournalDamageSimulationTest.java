package io.holdfast.storage.journal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.build.Seeds;
import io.holdfast.storage.log.DamagedLogException;
import io.holdfast.storage.log.DurableDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random records, restarts and damage. A log either opens with all that was flushed, or refuses. One that refuses names no wrong end, and
 * keeps its intact entries, while files are dropped and rewritten, until it is deleted or gets copies of the lost ones.
 */
class JournalDamageSimulationTest {
    private static final long[] SEEDS = Seeds.many(40, 726, 757, 324_574_797);

    @TempDir
    Path root;

    private int opened;
    private int refused;
    private int knownEnds;
    private int filled;

    @Test
    void shouldNeverOpenALogThatLacksSomething() throws Exception {
        for (long seed : SEEDS) {
            try {
                new Run(seed).run();
            } catch (Exception | AssertionError e) {
                throw new AssertionError("replay with -Dholdfast.seed=" + seed + " -Dholdfast.seeds=1", e);
            }
        }
        assertThat(List.of(opened, refused, knownEnds, filled)).allMatch(count -> count > SEEDS.length / 10);
    }

    private final class Run {
        private final SplittableRandom random;
        private final Path folder;
        private final JournalSettings settings;
        private final Map<UUID, JournalModel.Group> groups = new TreeMap<>();
        /** The logs that refuse, with the number of their intact entries. */
        private final Map<UUID, Integer> stopped = new HashMap<>();

        private Journal journal;
        private long nowMs = System.currentTimeMillis();
        /** As in Raft, an index and a term name one entry. */
        private long term = 1;

        private int number;

        Run(long seed) {
            random = new SplittableRandom(seed);
            folder = root.resolve("seed-" + seed);
            settings = new JournalSettings(
                    2000 + random.nextInt(20_000),
                    0,
                    2 + random.nextInt(4),
                    0,
                    1 << 20,
                    Duration.ofSeconds(20 + random.nextInt(200)),
                    () -> nowMs);
        }

        void run() throws IOException {
            start(false);
            for (int step = 0; step < 500; step++) {
                change(new UUID(random.nextInt(5), 0));
                if (random.nextInt(3) == 0) {
                    flush();
                }
                if (random.nextInt(15) == 0) {
                    flush();
                    nowMs += random.nextInt(8000);
                    journal.shrink();
                }
                if (random.nextInt(30) == 0) {
                    restart(random.nextBoolean());
                }
            }
            restart(false);
            journal.close();
            DurableDirectory.deleteTree(folder);
        }

        private void flush() throws IOException {
            journal.flush();
            journal.seal();
        }

        private void change(UUID id) throws IOException {
            if (stopped.containsKey(id) ? random.nextInt(30) == 0 : random.nextInt(60) == 0) {
                journal.delete(id);
                flush();
                stopped.remove(id);
                groups.remove(id);
                term++;
            }
            if (stopped.containsKey(id)) {
                return;
            }
            GroupLog log = journal.group(id);
            if (!groups.containsKey(id)) {
                groups.put(id, new JournalModel.Group());
                log.open(0, 0);
                log.vote(0, null);
            }
            JournalModel.Group group = groups.get(id);
            int some = random.nextInt(group.entries.size() + 1);
            switch (random.nextInt(20)) {
                case 0 -> {
                    group.term = ++term;
                    group.votedFor = "node-" + random.nextInt(3);
                    log.vote(group.term, group.votedFor);
                }
                case 1 -> {
                    log.truncate(group.checkpoint + 1 + some);
                    group.entries.subList(some, group.entries.size()).clear();
                    group.terms.subList(some, group.terms.size()).clear();
                    term++;
                }
                case 2, 3 -> {
                    flush();
                    group.checkpointTerm = group.termAt(group.checkpoint + some);
                    group.checkpoint += some;
                    group.entries.subList(0, some).clear();
                    group.terms.subList(0, some).clear();
                    log.checkpointed(group.checkpoint);
                }
                case 4 -> {
                    group.checkpoint = group.last() + 1 + random.nextInt(5);
                    group.checkpointTerm = ++term;
                    group.entries.clear();
                    group.terms.clear();
                    log.reset(group.checkpoint, term);
                }
                default -> {
                    String data = "entry" + number++ + "x".repeat(random.nextInt(700));
                    log.append(term, false, ByteBuffer.wrap(data.getBytes(UTF_8)));
                    group.entries.add(data);
                    group.terms.add(term);
                }
            }
        }

        private void restart(boolean damages) throws IOException {
            flush();
            Path ends = folder.resolve("ends");
            byte[] endsAtAKill = Files.exists(ends) ? Files.readAllBytes(ends) : new byte[0];
            journal.close();
            if (random.nextBoolean()) {
                Files.write(ends, endsAtAKill);
            }
            for (int count = damages ? 1 + random.nextInt(2) : 0; count > 0; count--) {
                damage();
            }
            start(damages);
        }

        private void damage() throws IOException {
            List<Path> files;
            try (var all = Files.list(folder)) {
                files = all.sorted().toList();
            }
            Path file = files.get(random.nextInt(files.size()));
            byte[] bytes = Files.readAllBytes(file);
            int at = random.nextInt(Math.max(1, bytes.length));
            switch (bytes.length == 0 ? 0 : random.nextInt(6)) {
                case 0 -> Files.delete(file);
                case 1 -> Files.write(file, Arrays.copyOf(bytes, at));
                case 2 -> {
                    Arrays.fill(bytes, at, Math.min(bytes.length, at + 1 + random.nextInt(4096)), (byte) 0);
                    Files.write(file, bytes);
                }
                default -> {
                    bytes[at] ^= (byte) (1 << random.nextInt(8));
                    Files.write(file, bytes);
                }
            }
        }

        private void start(boolean isDamaged) throws IOException {
            journal = Journal.open(folder, settings, Runnable::run);
            for (UUID id : List.copyOf(journal.groups())) {
                if (!groups.containsKey(id)) { // the record that deleted it is lost
                    journal.delete(id);
                }
            }
            for (UUID id : List.copyOf(groups.keySet())) {
                if (!journal.groups().contains(id)) { // its replica notices that
                    assertThat(isDamaged).isTrue();
                    groups.remove(id);
                    stopped.remove(id);
                    term++;
                } else {
                    check(id, isDamaged);
                }
            }
        }

        private void check(UUID id, boolean isDamaged) throws IOException {
            JournalModel.Group group = groups.get(id);
            GroupLog log = journal.group(id);
            try {
                log.open(group.checkpoint, group.checkpointTerm);
            } catch (DamagedLogException e) {
                assertThat(isDamaged || stopped.containsKey(id))
                        .as(e.getMessage())
                        .isTrue();
                assertThat(e).hasMessageContaining(folder.toString());
                checkStopped(id, isDamaged);
                if (random.nextInt(3) == 0 && fillGap(id)) {
                    flush();
                    check(id, true);
                }
                return;
            }
            if (log.last() < group.checkpoint || log.termAt(group.checkpoint) != group.checkpointTerm) {
                throw new AssertionError("the log of " + id + " does not lead to its checkpoint");
            }
            stopped.remove(id);
            opened += isDamaged ? 1 : 0;
            assertThat(intactEntries(id)).isEqualTo(group.entries);
            assertThat(log.term()).isEqualTo(group.term);
            assertThat(log.votedFor()).isEqualTo(group.votedFor);
        }

        /** With the entries that another replica would have. */
        private boolean fillGap(UUID id) throws IOException {
            JournalModel.Group group = groups.get(id);
            for (LogGap gap : LogGap.in(journal)) {
                if (gap.group().equals(id)) {
                    List<LogGap.Copy> copies = new ArrayList<>();
                    for (long index = gap.after() + 1; index <= gap.last(); index++) {
                        byte[] data = group.entries
                                .get((int) (index - group.checkpoint - 1))
                                .getBytes(UTF_8);
                        copies.add(new LogGap.Copy(
                                group.termAt(index - 1), group.termAt(index), false, ByteBuffer.wrap(data)));
                    }
                    boolean isFilled = gap.fill(journal, copies);
                    filled += isFilled ? 1 : 0;
                    return isFilled;
                }
            }
            return false;
        }

        private void checkStopped(UUID id, boolean isDamaged) throws IOException {
            JournalModel.Group group = groups.get(id);
            GroupLog log = journal.group(id);
            refused++;
            if (catchThrowable(() -> log.checkEnd(group.checkpoint)) == null) {
                knownEnds++;
                assertThat(log.last()).isEqualTo(group.last());
                assertThat(log.termAt(log.last())).isEqualTo(group.termAt(group.last()));
            }
            List<String> entries = intactEntries(id);
            entries.retainAll(group.entries); // a lost batch may have replaced some
            int intact = entries.size();
            Integer before = stopped.put(id, intact);
            if (!isDamaged) {
                assertThat(intact).isGreaterThanOrEqualTo(before);
            }
        }

        private List<String> intactEntries(UUID id) throws IOException {
            JournalModel.Group group = groups.get(id);
            List<String> entries = new ArrayList<>();
            try {
                List<GroupLog.LogEntry> next =
                        journal.group(id).readAfter(group.checkpoint, group.checkpointTerm, 1000);
                while (!next.isEmpty()) {
                    next.forEach(entry -> entries.add(UTF_8.decode(entry.data()).toString()));
                    GroupLog.LogEntry last = next.get(next.size() - 1);
                    next = journal.group(id).readAfter(last.index(), last.term(), 1000);
                }
            } catch (DamagedLogException end) {
                return entries;
            }
            return entries;
        }
    }
}
