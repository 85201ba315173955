package io.holdfast.cli.mirror;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import io.holdfast.cli.RecordText;
import io.holdfast.cli.copy.Pages;
import io.holdfast.cli.copy.PreparedCommits;
import io.holdfast.cli.copy.PreparedIdentity;
import io.holdfast.cli.copy.ScheduleCopy;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Position;
import io.holdfast.client.PreparedRecord;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.ScheduledRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import tools.jackson.databind.node.ObjectNode;

/** The records of a demoted topic that its successor lacks: those after the forced promotion, and scheduled and prepared ones. */
record DivergedRecords(HoldfastClient client, HoldfastClient successor, Lineage both) {
    private static final List<String> FIELDS_OF_LOG = List.of("offset", "append_time");

    private interface Visitor {
        /** @param preparedBy empty if the record is in the log */
        void visit(ReceivedRecord record, String preparedBy) throws IOException;
    }

    static int[] partitions(Lineage both) {
        return IntStream.range(0, both.to().partitions().size())
                .filter(p -> both.divergesAt(p) < both.to().partitions().get(p).end())
                .toArray();
    }

    /** Writes a line of JSON for each, and returns their number. */
    long save(Writer out) throws IOException {
        SetMultimap<Integer, PreparedIdentity> known = knownToSuccessor();
        AtomicLong count = new AtomicLong();
        forEach((record, preparedBy) -> {
            if (identity(record).filter(known.get(record.partition())::contains).isEmpty()) {
                ObjectNode line = RecordText.json(record);
                if (!preparedBy.isEmpty()) {
                    line.put("prepared_by", preparedBy).remove(FIELDS_OF_LOG);
                }
                out.write(line + "\n");
                count.incrementAndGet();
            }
        });
        return count.get() + saveScheduled(out);
    }

    /** Their due time is a header. The two sides can have used one id for different records. */
    private long saveScheduled(Writer out) throws IOException {
        AtomicLong count = new AtomicLong();
        try {
            Pages.match(
                    Pages.scheduled(client, both.to().status().topic()).filter(one -> !one.isPrepared()),
                    Pages.scheduled(successor, both.from().status().topic()),
                    ScheduleCopy.ORDER,
                    (here, there) -> {
                        if (here != null && (there == null || !ScheduleCopy.isSame(here, there))) {
                            write(here, out);
                            count.incrementAndGet();
                        }
                    });
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
        return count.get();
    }

    private static void write(ScheduledRecord scheduled, Writer out) {
        try {
            out.write(RecordText.json(waiting(scheduled.record(), scheduled.partition()))
                            .remove(FIELDS_OF_LOG) + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    /** By partition. Each side can have a prepared record as undecided or as committed. */
    private SetMultimap<Integer, PreparedIdentity> knownToSuccessor() throws IOException {
        SetMultimap<Integer, PreparedIdentity> here = HashMultimap.create();
        forEach((record, preparedBy) -> identity(record).ifPresent(one -> here.put(record.partition(), one)));
        SetMultimap<Integer, PreparedIdentity> known = HashMultimap.create();
        if (!here.isEmpty()) {
            PreparedCommits there =
                    new PreparedCommits(successor, both.from().status().topic());
            there.undecided().rowMap().forEach((partition, ids) -> known.putAll(partition, ids.keySet()));
            for (int p = 0; p < both.from().partitions().size(); p++) {
                known.putAll(
                        p,
                        there.find(p, Sets.difference(here.get(p), known.get(p)).immutableCopy()));
            }
        }
        return known;
    }

    private static Optional<PreparedIdentity> identity(ReceivedRecord record) {
        return PreparedIdentity.of(record.key(), record.value(), record.headers());
    }

    private void forEach(Visitor visitor) throws IOException {
        for (int p : partitions(both)) {
            try (Reader reader =
                    client.newReader(ReaderSettings.builder(both.to().name())
                            .partition(p)
                            .from(Position.offset(both.divergesAt(p)))
                            .build())) {
                for (ReceivedRecord record : reader) {
                    visitor.visit(record, "");
                }
            }
        }
        Iterator<PreparedRecord> undecided =
                Pages.prepared(client, both.to().status().topic()).iterator();
        while (undecided.hasNext()) {
            PreparedRecord prepared = undecided.next();
            visitor.visit(waiting(prepared.record(), PreparedCommits.partition(prepared)), prepared.group());
        }
    }

    private static ReceivedRecord waiting(ProducerRecord one, int partition) {
        return new ReceivedRecord(
                one.topic(), 0, partition, 0, one.timestampMs(), 0, one.key(), one.value(), one.headers());
    }
}
