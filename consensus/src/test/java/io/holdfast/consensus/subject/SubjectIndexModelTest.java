package io.holdfast.consensus.subject;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.storage.state.DerivedTable;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.io.TempDir;

/** Compares all answers with a map of the records, while the logs change and the index lags, crashes, and is lost or damaged. */
class SubjectIndexModelTest {
    private static final List<String> TOKENS = List.of("a", "a-", "b", "c", "d");

    private final long seed = Seeds.first();
    private final Random random = new Random(seed);
    private final Map<GroupId, IndexSource> wanted = new HashMap<>();

    @TempDir
    Path root;

    private SubjectIndex index;
    private long nanos;
    private boolean isDiskFull;

    @AfterEach
    void close() {
        index.close();
    }

    @RepeatedTest(2)
    void shouldAnswerLikeAScan() throws IOException {
        System.out.println("seed " + seed);
        index = open();
        List<MemoryReplica> replicas = List.of(new MemoryReplica(limits()), new MemoryReplica(limits()));
        for (int step = 0; step < 500; step++) {
            int partition = random.nextInt(replicas.size());
            MemoryReplica replica = replicas.get(partition);
            GroupId group = GroupId.ofPartition(7, 254 + partition);
            change(replica, group);
            if (random.nextBoolean()) {
                nanos += TimeUnit.SECONDS.toNanos(random.nextInt(30));
                index.round(wanted, random.nextInt(10) > 0);
            }
            checkRead(replica);
            checkLastValues(replica);
        }
    }

    private SubjectIndex open() {
        return new SubjectIndex(root.resolve("index"), () -> nanos, () -> isDiskFull);
    }

    private SearchLimits limits() {
        return new SearchLimits(
                1 + random.nextInt(100_000),
                Long.MAX_VALUE,
                1 + random.nextInt(100),
                1 + random.nextInt(50),
                1 + random.nextInt(50),
                1 + random.nextInt(2));
    }

    private void change(MemoryReplica replica, GroupId group) throws IOException {
        wanted.put(group, replica);
        int choice = random.nextInt(100);
        if (choice < 70) {
            boolean isOneSubject = random.nextInt(20) == 0;
            String one = text(0);
            replica.append(Stream.generate(() -> isOneSubject ? one : text(0))
                    .limit(1 + random.nextInt(isOneSubject ? 150 : 20))
                    .toList());
            if (random.nextInt(4) > 0) {
                replica.commit();
            }
        } else if (choice < 76) {
            replica.abort();
        } else if (choice < 80) {
            replica.trim(Math.min(replica.stable, replica.start + random.nextInt(500)));
        } else if (choice < 85) {
            int percent = random.nextInt(100);
            replica.records
                    .headMap(random.nextLong(replica.stable + 1))
                    .keySet()
                    .removeIf(offset -> random.nextInt(100) < percent);
        } else if (choice < 87) {
            replica.reopen();
        } else if (choice < 88) {
            replica.startAgain();
        } else if (choice < 89) {
            wanted.remove(group);
        } else if (choice < 94) {
            isDiskFull = random.nextInt(4) == 0;
        } else {
            restart();
        }
    }

    private void restart() throws IOException {
        Path folder = root.resolve("index");
        int choice = random.nextInt(5);
        Map<Path, byte[]> crashed = files(folder);
        index.close();
        List<Path> files = List.copyOf(files(folder).keySet());
        if (choice == 0) {
            DerivedTable.delete(folder);
        } else if (choice == 1 && !files.isEmpty()) {
            DerivedTable.delete(folder);
            Files.createDirectories(folder);
            for (Map.Entry<Path, byte[]> file : crashed.entrySet()) {
                Files.write(file.getKey(), file.getValue());
            }
        } else if (choice == 2 && !files.isEmpty()) {
            damage(files.get(random.nextInt(files.size())));
        }
        index = open();
    }

    private void damage(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        if (bytes.length == 0 || random.nextInt(4) == 0) {
            Files.delete(file);
        } else {
            bytes[random.nextInt(bytes.length)] ^= 0x10;
            Files.write(file, bytes);
        }
    }

    private static Map<Path, byte[]> files(Path folder) throws IOException {
        Map<Path, byte[]> contents = new TreeMap<>();
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.toList()) {
                contents.put(file, Files.readAllBytes(file));
            }
            return contents;
        } catch (NoSuchFileException e) {
            return Map.of(); // there is no index, or it has just replaced a file
        }
    }

    private void checkRead(MemoryReplica replica) {
        SubjectSelection selection = selection();
        long from = random.nextBoolean() ? replica.start : random.nextLong(replica.start, replica.end + 1);
        long until = random.nextBoolean() ? replica.end : random.nextLong(from, replica.end + 1);
        List<Long> found = new ArrayList<>();
        for (long at = from; at < until; ) {
            int offsetsMax = 1 + random.nextInt(100);
            ReplicaSubjects.Matches matches = replica.subjects().find(selection, record -> true, at, until, offsetsMax);
            assertThat(matches.offsets()).hasSizeLessThanOrEqualTo(offsetsMax);
            assertThat(matches.completeUntil()).isBetween(at + 1, until);
            found.addAll(matches.offsets());
            at = matches.completeUntil();
        }

        assertThat(found)
                .as("seed %d, %s from %d until %d", seed, selection, from, until)
                .isEqualTo(replica.records.subMap(from, until).entrySet().stream()
                        .filter(record -> matches(selection, record.getValue()))
                        .map(Map.Entry::getKey)
                        .toList());
    }

    /** Pages come in turn from this replica and from one without an index. */
    private void checkLastValues(MemoryReplica replica) {
        SubjectSelection selection = selection();
        long asOf = random.nextBoolean() ? replica.stable : random.nextLong(replica.stable + 1);
        List<Long> found = new ArrayList<>();
        for (LastValueSearch.Position at = LastValueSearch.Position.first(asOf, null); at != null; ) {
            ReplicaSubjects asked = random.nextInt(5) == 0 ? new ReplicaSubjects(replica) : replica.subjects();
            int recordsMax = 1 + random.nextInt(30);
            LastValueSearch.Page page = asked.lastValues(selection, at, recordsMax, 1 + random.nextInt(4_000), true);
            assertThat(page.records()).hasSizeLessThanOrEqualTo(recordsMax);
            page.records().forEach(record -> found.add(record.offset()));
            at = page.next();
        }

        Map<Subject, Long> last = new TreeMap<>();
        replica.records.headMap(asOf).forEach((offset, subject) -> {
            if (matches(selection, subject)) {
                last.put(Subject.parse(subject), offset);
            }
        });
        assertThat(found).as("seed %d, %s as of %d", seed, selection, asOf).isEqualTo(List.copyOf(last.values()));
    }

    private static boolean matches(SubjectSelection selection, String text) {
        Subject subject = Subject.parse(text);
        return selection.filters().stream().anyMatch(filter -> filter.matches(subject));
    }

    private SubjectSelection selection() {
        return new SubjectSelection(
                MemoryReplica.TOPIC,
                Stream.generate(() -> SubjectFilter.parse(text(1) + (random.nextInt(4) == 0 ? ".>" : "")))
                        .limit(1 + random.nextInt(2))
                        .toList());
    }

    private String text(int wildcardsInFour) {
        return Stream.generate(
                        () -> random.nextInt(4) < wildcardsInFour ? "*" : TOKENS.get(random.nextInt(TOKENS.size())))
                .limit(1 + random.nextInt(3))
                .collect(Collectors.joining("."));
    }
}
