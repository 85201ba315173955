package io.holdfast.consensus.session;

import static io.holdfast.internal.v1.SessionVerdict.SESSION_VERDICT_DONE;
import static io.holdfast.internal.v1.SessionVerdict.SESSION_VERDICT_FENCED;
import static io.holdfast.internal.v1.SessionVerdict.SESSION_VERDICT_LOST;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.component.AppliedEntry;
import io.holdfast.consensus.component.ComponentRows;
import io.holdfast.consensus.component.Recovery;
import io.holdfast.consensus.component.ReplicatedTable;
import io.holdfast.consensus.component.TableType;
import io.holdfast.internal.v1.OutboxRow;
import io.holdfast.internal.v1.SessionAnswer;
import io.holdfast.internal.v1.SessionBatch;
import io.holdfast.internal.v1.SessionCommand;
import io.holdfast.internal.v1.SessionOperation;
import io.holdfast.internal.v1.SessionOwnerRow;
import io.holdfast.internal.v1.SessionReply;
import io.holdfast.internal.v1.SessionRow;
import io.holdfast.internal.v1.SessionStep;
import io.holdfast.internal.v1.SessionStepResult;
import io.holdfast.internal.v1.SessionTableRow;
import io.holdfast.internal.v1.SessionVerdict;
import io.holdfast.internal.v1.Shipment;
import io.holdfast.internal.v1.ShipmentEnd;
import io.holdfast.storage.state.StateTables.Update;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * The MQTT sessions of a shard, their owners and the outbox. An owner is a node, for as long as the shard hears from it. Replicated state:
 * only the apply thread changes it. The table of any other partition stays empty. Not thread-safe, apart from its public numbers.
 *
 * <pre>
 * head             SessionTableRow
 * 1, client id     SessionRow
 * 2, number        OutboxRow
 * </pre>
 */
public final class SessionTable implements ReplicatedTable {
    public static final TableType<SessionTable> TYPE = new TableType<>(8, SessionTable::load);

    private static final byte SESSION = 1;
    private static final byte MESSAGE = 2;

    final SessionRows rows = new SessionRows();
    final SessionOutbox outbox = new SessionOutbox();

    private final NavigableMap<Long, SessionOwnerRow> owners = new TreeMap<>();
    private final SessionRules rules = new SessionRules(rows, outbox, this::nextNumber, this::nodeOf);
    private long lastNumber;
    private boolean isDirty;
    private volatile Numbers numbers = new Numbers(Long.MAX_VALUE, 0, 0, 0);

    private record Numbers(long wakeMs, int sessions, long sessionBytes, int outboxMessages) {}

    @Override
    public SessionReply apply(ByteString command, AppliedEntry entry) throws IOException {
        SessionReply.Builder reply = SessionReply.newBuilder();
        for (SessionStep step : SessionCommand.parseFrom(command).getStepsList()) {
            reply.addResults(apply(step, entry.term(), entry.nowMs()));
        }
        isDirty = true;
        updateNumbers();
        return reply.build();
    }

    private SessionStepResult.Builder apply(SessionStep step, long term, long nowMs) throws IOException {
        return switch (step.getStepCase()) {
            case JOIN -> join(step.getJoin());
            case BATCH -> batch(step.getBatch(), nowMs);
            case LOSE -> {
                rules.disconnectAll(step.getLose(), nowMs);
                yield doneIf(owners.remove(step.getLose()) != null);
            }
            case SWEEP -> {
                rules.sweep(step.getSweep(), nowMs);
                yield doneIf(true);
            }
            case DELETE -> {
                SessionAnswer answer = rules.delete(step.getDelete(), nowMs);
                yield result(answer.getVerdict()).addAnswers(answer);
            }
            case RESTORE -> result(rules.restore(step.getRestore(), nowMs));
            case SHIP -> {
                Shipment shipment =
                        step.getShip().toBuilder().setNumber(nextNumber()).build();
                yield doneIf(outbox.ship(shipment)).setNumber(shipment.getNumber());
            }
            case SHIPPED -> doneIf(step.getShipped().getTerm() == term && shipped(step.getShipped()));
            case REFUSE -> {
                boolean isWaiting = outbox.isWaiting(step.getRefuse());
                if (isWaiting) {
                    rules.refused(outbox.remove(step.getRefuse()));
                }
                yield doneIf(isWaiting);
            }
            case TURN_BACK -> {
                rules.turnBack(Set.copyOf(step.getTurnBack().getMessagesList()));
                yield doneIf(true);
            }
            case RETAINED -> doneIf(outbox.markRetained(step.getRetained()));
            case STEP_NOT_SET -> throw new IOException("a shard of sessions has a step of a newer Holdfast version");
        };
    }

    private SessionStepResult.Builder join(int node) {
        long id = nextNumber();
        owners.put(id, SessionOwnerRow.newBuilder().setId(id).setNode(node).build());
        return doneIf(true).setNumber(id);
    }

    private SessionStepResult.Builder batch(SessionBatch batch, long nowMs) throws IOException {
        SessionOwnerRow owner = owners.get(batch.getOwner());
        if (owner == null) {
            return result(SESSION_VERDICT_LOST);
        }
        if (batch.getNumber() > owner.getLastBatch()) {
            SessionOwnerRow.Builder next =
                    owner.toBuilder().setLastBatch(batch.getNumber()).clearLastAnswers();
            for (SessionOperation operation : batch.getOperationsList()) {
                next.addLastAnswers(rules.apply(owner.getId(), operation, batch.getQuota(), nowMs));
            }
            owner = next.build();
            owners.put(owner.getId(), owner);
        }
        return batch.getNumber() == owner.getLastBatch()
                ? doneIf(true).addAllAnswers(owner.getLastAnswersList())
                : doneIf(false);
    }

    private boolean shipped(ShipmentEnd end) throws IOException {
        Shipment shipment = outbox.takeBack(end.getNumber());
        if (shipment == null) {
            return false;
        }
        switch (end.getOutcome()) {
            case SHIPMENT_OUTCOME_DONE -> shipment.getMessagesList().forEach(outbox::remove);
            case SHIPMENT_OUTCOME_REFUSED ->
                shipment.getMessagesList().forEach(number -> rules.refused(outbox.remove(number)));
            case SHIPMENT_OUTCOME_RETURNED -> {}
            default -> throw new IOException("a shipment has an outcome of a newer Holdfast version");
        }
        return true;
    }

    private static SessionStepResult.Builder doneIf(boolean isCurrent) {
        return result(isCurrent ? SESSION_VERDICT_DONE : SESSION_VERDICT_FENCED);
    }

    private static SessionStepResult.Builder result(SessionVerdict verdict) {
        return SessionStepResult.newBuilder().setVerdict(verdict);
    }

    /** Owners and packet ids may be out of date. A client's next message with a released id would count as a duplicate. */
    @Override
    public void recovered(Recovery recovery, long nowMs) {
        lastNumber = recovery.ahead(lastNumber);
        owners.keySet().forEach(owner -> rules.disconnectAll(owner, nowMs));
        owners.clear();
        for (SessionRows.Entry session : List.copyOf(rows.from("", true))) {
            rows.put(session.row().toBuilder().clearReceived().build());
        }
        // Lost shipments may have fenced these.
        List.copyOf(outbox.shipments()).forEach(shipment -> outbox.takeBack(shipment.getNumber()));
        isDirty = true;
        updateNumbers();
    }

    private long nextNumber() {
        return ++lastNumber;
    }

    private void updateNumbers() {
        long wakeMs = owners.isEmpty() && outbox.count() == 0 ? rows.nextDueMs() : 0;
        numbers = new Numbers(wakeMs, rows.count(), rows.bytes(), outbox.count());
    }

    // ---- what it holds

    /** From when the shard needs a leader, in milliseconds since 1970; {@link Long#MAX_VALUE} if it can hibernate. */
    public long wakeMs() {
        return numbers.wakeMs;
    }

    public int sessionCount() {
        return numbers.sessions;
    }

    /** As the quota counts them. */
    public long sessionBytes() {
        return numbers.sessionBytes;
    }

    public int outboxCount() {
        return numbers.outboxMessages;
    }

    Set<Long> owners() {
        return owners.keySet();
    }

    /** 0 if the shard does not know the owner. */
    int nodeOf(long owner) {
        SessionOwnerRow row = owners.get(owner);
        return row == null ? 0 : row.getNode();
    }

    long lastNumber() {
        return lastNumber;
    }

    // ---- checkpoints

    private static SessionTable load(ComponentRows stored) throws IOException {
        SessionTable table = new SessionTable();
        byte[] bytes = stored.get(stored.headKey());
        if (bytes == null) {
            return table;
        }
        stored.readAll((key, value) -> {
            if (key.get() == SESSION) {
                table.rows.load(SessionRow.parseFrom(value));
            } else {
                table.outbox.load(OutboxRow.parseFrom(value));
            }
        });
        SessionTableRow head = SessionTableRow.parseFrom(bytes);
        table.lastNumber = head.getLastNumber();
        head.getOwnersList().forEach(owner -> table.owners.put(owner.getId(), owner));
        for (Shipment shipment : head.getShipmentsList()) {
            if (!table.outbox.ship(shipment)) {
                throw new IOException("messages of shipment " + shipment.getNumber() + " are missing in the outbox");
            }
        }
        table.updateNumbers();
        return table;
    }

    @Override
    public void store(ComponentRows stored, Update checkpoint) {
        if (!isDirty) {
            return;
        }
        isDirty = false;
        stored.put(
                checkpoint,
                stored.headKey(),
                SessionTableRow.newBuilder()
                        .setLastNumber(lastNumber)
                        .addAllOwners(owners.values())
                        .addAllShipments(outbox.shipments())
                        .build());
        rows.takeChanges((id, row) -> {
            byte[] name = id.getBytes(UTF_8);
            byte[] key = stored.key(1 + name.length).put(SESSION).put(name).array();
            if (row == null) {
                stored.delete(checkpoint, key);
            } else {
                stored.put(checkpoint, key, row);
            }
        });
        outbox.takeChanges((number, message) -> stored.put(
                checkpoint,
                stored.key(1 + Long.BYTES).put(MESSAGE).putLong(number).array(),
                message));
    }

    @Override
    public long heapBytes() {
        return rows.bytes() + outbox.bytes();
    }
}
