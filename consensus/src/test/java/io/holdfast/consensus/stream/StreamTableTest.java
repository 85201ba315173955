package io.holdfast.consensus.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.partition.TableReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.StreamRules;
import io.holdfast.record.Compression;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.record.RecordHeader;
import io.holdfast.storage.log.OffsetRange;
import io.holdfast.storage.state.StateTables;
import io.holdfast.v1.StreamConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the table with a sorted map, through checkpoints, restarts and copies. */
class StreamTableTest {
    private final TreeMap<Long, String> model = new TreeMap<>();
    private long end;

    @ParameterizedTest(name = "seed {0}")
    @CsvSource({"1, 1, 0, 3000", "2, 0, 0, 3", "3, 700, 0, 4", "4, 3, 2500, 2000"})
    void shouldHaveTheRecordsThatItsRulesAllow(
            long seed, int perSubject, int recordsMax, int subjects, @TempDir Path folder) throws IOException {
        Random random = new Random(seed);
        StreamRules rules = StreamRules.newBuilder()
                .setTopic("t")
                .setConfig(StreamConfig.newBuilder()
                        .setSubjectRecordsMax(perSubject)
                        .setRecordsMax(recordsMax))
                .build();
        try (StateTables tables = StateTables.open(folder.resolve("state"), folder.resolve("native"))) {
            TableReplica<StreamTable> replica = new TableReplica<>(tables, GroupId.ofPartition(1, 0), StreamTable.TYPE);
            for (int entry = 1; entry <= 80; entry++) {
                StreamTable table = replica.table();
                TableReplica.Meanwhile change = () -> {
                    table.begin(rules, 1);
                    append(
                            table,
                            rules.getConfig(),
                            random.ints(1 + random.nextInt(300), 0, subjects)
                                    .mapToObj(n -> "t." + n % 2 + "." + n)
                                    .toList());
                    removeSome(table, random);
                    table.end();
                };
                if (random.nextInt(4) == 0) {
                    replica.checkpoint(entry, end, change);
                } else {
                    change.run();
                }
                if (random.nextInt(8) == 0) {
                    replica.checkpoint(entry, end);
                    replica =
                            copy(replica, new TableReplica<>(tables, GroupId.ofPartition(1, entry), StreamTable.TYPE));
                }
                assertEqual(replica.table(), random.nextLong(end));
            }
        }
    }

    private void append(StreamTable table, StreamConfig config, List<String> subjects) throws IOException {
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE);
        subjects.forEach(subject -> batch.add(
                new LogRecord(0, null, null, List.of(new RecordHeader(HeaderNames.SUBJECT, subject.getBytes(UTF_8))))));
        table.add(table.decode(batch.build()), end, 1, null);
        subjects.forEach(subject -> model.put(end++, subject));
        Map<String, Integer> newer = new HashMap<>();
        model.descendingMap()
                .values()
                .removeIf(subject -> config.getSubjectRecordsMax() > 0
                        && newer.merge(subject, 1, Integer::sum) > config.getSubjectRecordsMax());
        while (config.getRecordsMax() > 0 && model.size() > config.getRecordsMax()) {
            model.pollFirstEntry();
        }
    }

    private void removeSome(StreamTable table, Random random) throws IOException {
        long from = random.nextLong(end);
        long until = from + 1 + random.nextInt(random.nextInt(20) == 0 ? 3000 : 20);
        assertThat(table.remove(List.of(new OffsetRange(from, until))))
                .isEqualTo(model.subMap(from, until).size());
        model.subMap(from, until).clear();
        if (random.nextInt(20) == 0) {
            end += random.nextInt(100_000);
        }
    }

    static TableReplica<StreamTable> copy(TableReplica<StreamTable> from, TableReplica<StreamTable> to)
            throws IOException {
        var copy = from.copyTo(to);
        copy.read();
        copy.send(Integer.MAX_VALUE);
        copy.adopt();
        return to;
    }

    private void assertEqual(StreamTable table, long from) throws IOException {
        assertThat(table.describe(end).getRecords()).isEqualTo(model.size());
        assertThat(table.describe(end).getSubjects())
                .isEqualTo(Set.copyOf(model.values()).size());
        for (String subject : List.of(">", "t.1.*", "t.0.2")) {
            StreamFilter filter = StreamFilter.of(subject.equals(">") ? List.of() : List.of(subject), 0);
            String prefix = subject.replaceAll("[*>]", "");
            long[] expected = model.tailMap(from).entrySet().stream()
                    .filter(one -> prefix.equals(subject)
                            ? one.getValue().equals(subject)
                            : one.getValue().startsWith(prefix))
                    .mapToLong(Map.Entry::getKey)
                    .toArray();
            LongStream.Builder found = LongStream.builder();
            for (long next = from; next < end; ) {
                StreamSearch.Step step = table.search().find(filter, next, end, 1000);
                LongStream.of(step.offsets()).forEach(found);
                next = step.next();
            }
            assertThat(found.build().toArray()).as(subject).isEqualTo(expected);
            long count = -1;
            while (count < 0) {
                count = table.search().count(1, filter, from, end);
            }
            assertThat(count).as(subject).isEqualTo(expected.length);
        }
    }
}
