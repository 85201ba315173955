package io.holdfast.node.schema;

import com.google.common.collect.Lists;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.SchemaTopic;
import io.holdfast.internal.v1.RegistryRecord;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.ErrorReason;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;

/** Decides about a change and stores it. If another writer was faster, it decides again. It blocks its thread. */
final class SchemaWriter {

    private final SchemaStore store;
    private final SchemaQuota quota;

    SchemaWriter(SchemaStore store, SchemaQuota quota) {
        this.store = store;
        this.quota = quota;
    }

    /** The store must have read to the end since the request arrived: only an append notices that the table is old. */
    <R> R write(RequestContext context, Function<SchemaTable, SchemaChange<R>> rule) {
        SchemaStore.Loaded known = store.known();
        SchemaStore.Loaded loaded = known == null ? await(store.current()) : known;
        while (true) {
            SchemaThreads.checkAwaited(context);
            long end = loaded.table().end();
            long offset = end;
            SchemaTable table = loaded.table();
            SchemaChange<R> change = rule.apply(table);
            long user = SchemaQuota.hash(context.principal());
            List<RegistryRecord> records = change.records().stream()
                    .map(record -> table.withUser(record, user))
                    .toList();
            long growth = records.stream().mapToLong(table::growth).sum();
            quota.check(context.principal(), table, growth);
            try {
                for (List<RegistryRecord> batch : Lists.partition(records, SchemaTopic.BATCH_ROWS_MAX)) {
                    await(store.append(loaded, offset, batch));
                    offset += batch.size();
                }
                return change.response();
            } catch (Refusal e) {
                if (offset != end) {
                    throw e.withUnknownOutcome();
                }
                if (e.reason() != ErrorReason.ERROR_REASON_EXPECTED_OFFSET_MISMATCH) {
                    throw e;
                }
            }
            loaded = await(store.current());
        }
    }

    private static <T> T await(CompletableFuture<T> work) {
        try {
            return work.get();
        } catch (ExecutionException e) {
            throw Errors.refusal(Objects.requireNonNull(e.getCause()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Refusal.stopping().withUnknownOutcome();
        }
    }
}
