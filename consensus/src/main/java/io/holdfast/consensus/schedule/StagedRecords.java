package io.holdfast.consensus.schedule;

import io.holdfast.internal.v1.StagedSchedule;
import io.holdfast.internal.v1.TransactionEnd;
import io.holdfast.internal.v1.TransactionStamp;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The positions of the records that open transactions have scheduled. Part of {@link ScheduleTable}. Not thread-safe. */
final class StagedRecords {
    private record Key(long producerId, long number) {}

    private final Map<Key, StagedSchedule.Builder> byTransaction = new LinkedHashMap<>();
    private final Set<SchedulePosition> positions = new HashSet<>();

    StagedRecords(List<StagedSchedule> stored) {
        for (StagedSchedule row : stored) {
            byTransaction.put(new Key(row.getProducerId(), row.getNumber()), row.toBuilder());
            row.getKeysList().forEach(key -> positions.add(SchedulePosition.of(key)));
        }
    }

    void add(TransactionStamp transaction, SchedulePosition position, int bytes) {
        StagedSchedule.Builder row = byTransaction.computeIfAbsent(
                new Key(transaction.getProducerId(), transaction.getNumber()),
                key -> StagedSchedule.newBuilder()
                        .setProducerId(key.producerId())
                        .setNumber(key.number()));
        row.addKeys(position.toKey()).setBytes(row.getBytes() + bytes);
        positions.add(position);
    }

    boolean contains(SchedulePosition position) {
        return positions.contains(position);
    }

    /** Removes and returns the records of a transaction, which may have none. */
    StagedSchedule end(TransactionEnd end) {
        StagedSchedule.Builder row = byTransaction.remove(new Key(end.getProducerId(), end.getNumber()));
        if (row == null) {
            return StagedSchedule.getDefaultInstance();
        }
        row.getKeysList().forEach(key -> positions.remove(SchedulePosition.of(key)));
        return row.build();
    }

    List<StagedSchedule> rows() {
        return byTransaction.values().stream()
                .map(StagedSchedule.Builder::build)
                .toList();
    }
}
