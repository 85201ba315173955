package io.holdfast.cli.mirror;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import io.holdfast.cli.RecordText;
import io.holdfast.cli.copy.Pages;
import io.holdfast.cli.copy.PreparedCommits;
import io.holdfast.cli.copy.PreparedIdentity;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Position;
import io.holdfast.client.PreparedRecord;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReceivedRecord;
import java.io.IOException;
import java.io.Writer;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** The records of a demoted topic that its successor lacks: those after the forced promotion, and prepared ones. */
record DivergedRecords(HoldfastClient client, HoldfastClient successor, Lineage both) {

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
                    line.put("prepared_by", preparedBy).remove(List.of("offset", "append_time"));
                }
                out.write(line + "\n");
                count.incrementAndGet();
            }
        });
        return count.get();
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
            ProducerRecord one = prepared.record();
            visitor.visit(
                    new ReceivedRecord(
                            one.topic(),
                            0,
                            PreparedCommits.partition(prepared),
                            0,
                            one.timestampMs(),
                            0,
                            one.key(),
                            one.value(),
                            one.headers()),
                    prepared.group());
        }
    }
}
