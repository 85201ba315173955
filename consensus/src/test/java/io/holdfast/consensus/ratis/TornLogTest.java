package io.holdfast.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.build.Seeds;
import io.holdfast.consensus.raft.Forgetful;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.consensus.ratis.files.RaftLogFile;
import io.holdfast.consensus.ratis.files.RaftLogFiles;
import io.holdfast.consensus.ratis.host.RatisHost;
import io.holdfast.storage.log.DamagedLogException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Raft log after a loss of power in the middle of a flush, and after damage, which must not be taken for that. */
class TornLogTest {
    private static final int SECTOR_BYTES = 512;
    private static final int PAGE_BYTES = 4 << 10;
    private static final int SUBSETS = 2_000;

    @TempDir
    private Path folder;

    private final long seed = Seeds.first();
    private final Random random = new Random(seed);

    @Test
    void shouldEndBeforeAnEntryThatIsThereInPart() throws Exception {
        SavedLog log = SavedLog.write(folder, 4 << 20, random, 100, 9_000, 9_000);
        log.markBeforeLastEntry();
        List<Long> before = withoutLast(log.indexes(), 1);
        Path file = log.files().get(0);
        byte[] whole = Files.readAllBytes(file);
        List<Integer> positions = log.positions();
        int start = positions.get(positions.size() - 2);
        int end = positions.get(positions.size() - 1);
        for (int cut = start; cut < end - 2; cut++) {
            if (cut > start + 600 && cut < end - 600 && cut % PAGE_BYTES != 0) {
                continue;
            }
            Files.write(file, Arrays.copyOf(whole, cut));
            assertThat(log.indexes()).as("file of %s bytes", cut).isEqualTo(before);
            byte[] zeros = whole.clone();
            Arrays.fill(zeros, cut, end, (byte) 0);
            if (Arrays.equals(zeros, whole)) {
                continue;
            }
            Files.write(file, zeros);
            assertThat(log.indexes()).as("zeros from %s on", cut).isEqualTo(before);
        }
    }

    /** Entries of one flush: the sectors of all reach the disk in any order. */
    @Test
    void shouldEndBeforeTheFirstOfSeveralEntriesThatIsThereInPart() throws Exception {
        SavedLog log = SavedLog.write(folder, 4 << 20, random, 100, 3_000, 200, 5_000, 40, 700);
        log.forgetMark();
        Path file = log.files().get(0);
        byte[] whole = Files.readAllBytes(file);
        List<Long> indexes = log.indexes();
        List<Integer> positions = log.positions();
        int flushed = positions.size() - 6;
        for (int i = 0; i < SUBSETS; i++) {
            int unit = random.nextBoolean() ? SECTOR_BYTES : PAGE_BYTES;
            double lost = random.nextDouble();
            byte[] torn = whole.clone();
            int from = positions.get(flushed);
            for (int at = from; at < torn.length; at = (at / unit + 1) * unit) {
                if (random.nextDouble() < lost) {
                    Arrays.fill(torn, at, Math.min(torn.length, (at / unit + 1) * unit), (byte) 0);
                }
            }
            int changed = Arrays.mismatch(whole, torn);
            long complete = changed < 0
                    ? indexes.size()
                    : positions.stream().filter(position -> position <= changed).count() - 1;
            Files.write(file, torn);
            assertThat(log.indexes()).as("subset %s", i).isEqualTo(indexes.subList(0, (int) complete));
        }
    }

    @Test
    void shouldGoOnWhereTheLogWasCut() throws Exception {
        SavedLog log = SavedLog.write(folder, 4 << 20, random, 100, 9_000, 15_000);
        log.markBeforeLastEntry();
        Path file = log.files().get(0);
        List<Integer> positions = log.positions();
        List<Long> indexes = log.indexes();
        byte[] torn = Files.readAllBytes(file);
        int page = (positions.get(positions.size() - 2) / PAGE_BYTES + 2) * PAGE_BYTES;
        Arrays.fill(torn, page, page + PAGE_BYTES, (byte) 0);
        Files.write(file, torn);

        try (RatisHost host = log.host()) {
            ReplicatedGroup replica = log.open(host);
            RaftTrio.get(replica.propose(Forgetful.entry("next")));
            assertThat(replica.logEnd().index())
                    .isEqualTo(indexes.get(indexes.size() - 1) + 1); // and one of the new leader
        }
        assertThat(log.indexes()).startsWith(withoutLast(indexes, 1).toArray(Long[]::new));
    }

    /** Ratis deletes the files behind the entries that stay, cuts the file with the last of them, and renames it. */
    @Test
    void shouldOpenAfterTheProcessDiedWhileEntriesWereBeingReplaced() throws Exception {
        SavedLog log = SavedLog.write(folder, 4 << 10, random, 1_000, 1_000, 1_000, 1_000, 1_000, 1_000, 1_000);
        log.markBeforeLastEntry();
        List<Path> files = log.files();
        Files.delete(files.get(files.size() - 1));
        Path last = files.get(files.size() - 2);
        List<Long> indexes = log.indexes();
        List<Integer> positions = log.positions();
        byte[] whole = Files.readAllBytes(last);
        int end = positions.get(positions.size() - 2);
        Files.write(last, Arrays.copyOf(whole, end));
        assertRefused(log, "what is missing was applied");

        log.forgetMark();
        Files.write(last, Arrays.copyOf(whole, end - 1));
        assertRefused(log, "Ratis cuts between two entries");

        Files.write(last, Arrays.copyOf(whole, end));
        try (RatisHost host = log.host()) {
            RaftTrio.get(log.open(host).propose(Forgetful.entry("next")));
        }
        assertThat(log.indexes()).startsWith(withoutLast(indexes, 1).toArray(Long[]::new));
    }

    @Test
    void shouldRefuseAnEntryWithAWrongBit() throws Exception {
        SavedLog log = SavedLog.write(folder, 4 << 20, random, 100, 40, 9_000, 300);
        log.forgetMark();
        List<Integer> positions = log.positions();
        Path file = log.files().get(0);
        byte[] bytes = Files.readAllBytes(file);
        int end = positions.get(positions.size() - 1);
        for (int at = 0; at < end; at++) {
            if (at > 1_000 && at < end - 1_000 && random.nextInt(50) > 0) {
                continue;
            }
            int bit = 1 << random.nextInt(Byte.SIZE);
            bytes[at] ^= (byte) bit;
            Files.write(file, bytes);
            assertRefused(log, "bit " + bit + " of byte " + at + " of " + positions);
            bytes[at] ^= (byte) bit;
        }
    }

    /** It looks as if power had failed; but later entries were flushed after it. */
    @Test
    void shouldRefuseALogThatLacksWhatWasFlushed() throws Exception {
        SavedLog log = SavedLog.write(folder, 4 << 20, random, 9_000, 9_000, 9_000);
        List<Integer> positions = log.positions();
        Path file = log.files().get(0);
        byte[] whole = Files.readAllBytes(file);
        int page = (positions.get(positions.size() - 3) / PAGE_BYTES + 1) * PAGE_BYTES;
        byte[] damaged = whole.clone();
        Arrays.fill(damaged, page, page + PAGE_BYTES, (byte) 0);
        Files.write(file, damaged);
        assertRefused(log, "a page of zeros");

        Files.write(file, Arrays.copyOf(whole, positions.get(positions.size() - 3)));
        assertRefused(log, "a file that lost its end");

        Files.delete(file);
        assertRefused(log, "no file");
    }

    @Test
    void shouldRefuseAClosedFileThatIsNotWhole() throws Exception {
        SavedLog log = SavedLog.write(folder, 2_000, random, 1_500, 1_500, 1_500, 1_500);
        log.forgetMark();
        List<Path> files = log.files();
        assertThat(files).hasSizeGreaterThan(2);
        for (Path file : files.subList(0, files.size() - 1)) {
            byte[] whole = Files.readAllBytes(file);
            for (int bytes : new int[] {0, 4, 8, 9, SECTOR_BYTES, whole.length - 1}) {
                Files.write(file, Arrays.copyOf(whole, bytes));
                assertRefused(log, file + " of " + bytes + " bytes");
                byte[] zeroed = Arrays.copyOf(Arrays.copyOf(whole, bytes), whole.length);
                if (!Arrays.equals(zeroed, whole)) { // the last checksum can end with a zero
                    Files.write(file, zeroed);
                    assertRefused(log, file + " with zeros from " + bytes + " on");
                }
            }
            Files.delete(file);
            if (!file.equals(files.get(0))) {
                assertRefused(log, "without " + file);
            }
            Files.write(file, whole);
        }
    }

    /** Ratis purges the latest file first: a process that is killed meanwhile leaves a gap. */
    @Test
    void shouldOpenALogThatWasBeingPurged() throws Exception {
        SavedLog log = SavedLog.write(folder, 2_000, random, 1_500, 1_500, 1_500, 1_500, 1_500);
        List<Path> files = log.files();
        List<Long> indexes = log.indexes();
        long checkpoint = RaftLogFile.of(files.get(3)).firstIndex();
        Files.delete(files.get(2));

        assertThat(RaftLogFiles.prepare(log.group(), checkpoint)).isFalse();

        assertThat(log.files()).isEqualTo(files.subList(3, files.size()));
        List<Long> left = new ArrayList<>();
        RaftLogFiles.forEachAfter(log.group(), checkpoint, entry -> left.add(entry.getIndex()));
        assertThat(left)
                .isEqualTo(indexes.stream().filter(index -> index > checkpoint).toList());
    }

    private static void assertRefused(SavedLog log, String what) {
        assertThatThrownBy(log::indexes).as(what).isInstanceOf(DamagedLogException.class);
        assertThatThrownBy(() -> RaftLogFiles.prepare(log.group(), -1)).as(what).isInstanceOf(IOException.class);
    }

    private static List<Long> withoutLast(List<Long> indexes, int count) {
        return indexes.subList(0, indexes.size() - count);
    }
}
