package io.holdfast.consensus.dedup;

import io.holdfast.consensus.component.TransactionKey;
import io.holdfast.internal.v1.UncommittedIdsRow;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The message ids of open transactions. Each id belongs to one of them. Replicated state; not thread-safe. */
final class UncommittedIds {
    private final Map<TransactionKey, UncommittedIdsRow.Builder> byTransaction = new LinkedHashMap<>();
    private final Map<MessageId, Entry> byId = new HashMap<>();

    /** @param record it has no number yet */
    record Entry(TransactionKey transaction, KnownId record) {}

    UncommittedIds(List<UncommittedIdsRow> stored) {
        for (UncommittedIdsRow row : stored) {
            TransactionKey transaction = new TransactionKey(row.getProducerId(), row.getNumber());
            row.getIdsList().forEach(id -> add(transaction, KnownId.of(id), row.getWindowMs()));
        }
    }

    void add(TransactionKey transaction, KnownId record, long windowMs) {
        byId.put(record.id(), new Entry(transaction, record));
        byTransaction
                .computeIfAbsent(
                        transaction,
                        key -> UncommittedIdsRow.newBuilder()
                                .setProducerId(key.producerId())
                                .setNumber(key.number()))
                .setWindowMs(windowMs)
                .addIds(record.toRow());
    }

    @Nullable
    Entry find(MessageId id) {
        return byId.get(id);
    }

    /** Removes and returns the ids of a transaction. */
    UncommittedIdsRow end(TransactionKey transaction) {
        UncommittedIdsRow.Builder row = byTransaction.remove(transaction);
        if (row == null) {
            return UncommittedIdsRow.getDefaultInstance();
        }
        row.getIdsList().forEach(id -> byId.remove(KnownId.of(id).id()));
        return row.build();
    }

    int size() {
        return byId.size();
    }

    List<UncommittedIdsRow> rows() {
        return byTransaction.values().stream()
                .map(UncommittedIdsRow.Builder::build)
                .toList();
    }
}
