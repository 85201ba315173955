package io.holdfast.consensus.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import io.holdfast.consensus.component.AppliedEntry;
import io.holdfast.consensus.component.TransactionKey;
import io.holdfast.consensus.partition.TableReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.transaction.OpenTransactions;
import io.holdfast.internal.v1.StreamRules;
import io.holdfast.internal.v1.TransactionEnd;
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
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares a stream that has random transactions with a map that gets their records at the commit. */
class UncommittedRecordsTest {
    private final TreeMap<Long, String> model = new TreeMap<>();
    private final Map<Long, List<Sent>> open = new HashMap<>();
    private long end;

    private record Sent(long offset, String subject, boolean isRollup) {}

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3})
    void shouldShowAndDisplaceRecordsOnlyAtTheCommit(int perSubject, @TempDir Path folder) throws IOException {
        long seed = Seeds.first();
        Random random = new Random(seed);
        StreamRules rules = StreamRules.newBuilder()
                .setTopic("t")
                .setConfig(StreamConfig.newBuilder()
                        .setSubjectRecordsMax(perSubject)
                        .setAllowRollup(true))
                .build();
        try (StateTables tables = StateTables.open(folder.resolve("state"), folder.resolve("native"))) {
            TableReplica<StreamTable> replica = new TableReplica<>(tables, GroupId.ofPartition(1, 0), StreamTable.TYPE);
            for (int entry = 1; entry <= 1500; entry++) {
                replica.table().begin(rules, 1);
                step(replica.table(), random).forEach(sent -> show(sent, perSubject));
                replica.table().end();
                if (random.nextInt(100) == 0) {
                    replica.checkpoint(entry, end);
                    replica = StreamTableTest.copy(
                            replica, new TableReplica<>(tables, GroupId.ofPartition(1, entry), StreamTable.TYPE));
                }
                assertEqual(replica.table());
            }
        }
    }

    /** Returns the records that have become visible. The producer 0 has no transactions. */
    private List<Sent> step(StreamTable table, Random random) throws IOException {
        long producer = random.nextInt(3);
        if (random.nextInt(6) > 0) {
            Sent sent = new Sent(end++, "t." + random.nextInt(8), random.nextInt(20) == 0);
            RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE);
            batch.add(new LogRecord(
                    0,
                    null,
                    null,
                    List.of(
                            new RecordHeader(HeaderNames.SUBJECT, sent.subject.getBytes(UTF_8)),
                            new RecordHeader(HeaderNames.ROLLUP, (sent.isRollup ? "subject" : "").getBytes(UTF_8)))));
            table.add(
                    table.decode(batch.build()),
                    sent.offset,
                    1,
                    producer == 0 ? null : new TransactionKey(producer, 1));
            open.computeIfAbsent(producer, id -> new ArrayList<>()).add(sent);
            return producer == 0 ? open.remove(producer) : List.of();
        }
        if (producer == 0) {
            long from = Math.max(0, end - random.nextInt(30));
            assertThat(table.remove(List.of(new OffsetRange(from, from + 5))))
                    .isEqualTo(model.subMap(from, from + 5).size());
            model.subMap(from, from + 5).clear();
            return List.of();
        }
        boolean commits = random.nextBoolean();
        table.transactionEnded(
                TransactionEnd.newBuilder()
                        .setProducerId(producer)
                        .setNumber(1)
                        .setCommit(commits)
                        .build(),
                new AppliedEntry(1, 1, 1, 0, end, new OpenTransactions()));
        List<Sent> ended = open.remove(producer);
        return commits && ended != null ? ended : List.of();
    }

    private void show(Sent sent, int perSubject) {
        if (sent.isRollup) {
            model.headMap(sent.offset).values().removeIf(sent.subject::equals);
            open.values()
                    .forEach(all -> all.removeIf(one -> one.offset < sent.offset && one.subject.equals(sent.subject)));
        }
        model.put(sent.offset, sent.subject);
        if (perSubject > 0 && Collections.frequency(model.values(), sent.subject) > perSubject) {
            model.values().remove(sent.subject);
        }
    }

    private void assertEqual(StreamTable table) throws IOException {
        StreamSearch search = table.search();
        StreamSearch.Step all = search.find(StreamFilter.ALL, 0, end, StreamSearch.STEP_RECORDS);
        assertThat(LongStream.of(search.committed(all.offsets()))).isEqualTo(List.copyOf(model.keySet()));
        assertThat(search.untilUncommitted(all).next())
                .isEqualTo(open.values().stream()
                        .flatMap(List::stream)
                        .mapToLong(Sent::offset)
                        .min()
                        .orElse(end));
        assertThat(table.describe(end).getRecords()).isEqualTo(model.size());
        assertThat(table.describe(end).getSubjects())
                .isEqualTo(Set.copyOf(model.values()).size());
        assertThat(search.count(1, StreamFilter.ALL, 0, end)).isEqualTo(model.size());
        assertThat(search.count(1, StreamFilter.of(List.of("t.1"), 0), 0, end))
                .isEqualTo(Collections.frequency(model.values(), "t.1"));
        long watched = end / 50 * 50;
        assertThat(search.count(1, StreamFilter.of(List.of(), watched), 0, end))
                .isEqualTo(Set.copyOf(model.headMap(watched).values()).size()
                        + model.tailMap(watched).size());
    }
}
