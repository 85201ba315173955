package io.holdfast.consensus.consumer;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.protobuf.ByteString;
import io.holdfast.consensus.component.AppliedEntry;
import io.holdfast.consensus.component.ComponentRows;
import io.holdfast.consensus.component.Recovery;
import io.holdfast.consensus.component.ReplicatedTable;
import io.holdfast.consensus.component.TableType;
import io.holdfast.internal.v1.ConsumerGroupCommand;
import io.holdfast.internal.v1.ConsumerGroupCommit;
import io.holdfast.internal.v1.ConsumerGroupCreate;
import io.holdfast.internal.v1.ConsumerGroupGeneration;
import io.holdfast.internal.v1.ConsumerGroupOperation;
import io.holdfast.internal.v1.ConsumerGroupReply;
import io.holdfast.internal.v1.ConsumerGroupResult;
import io.holdfast.internal.v1.ConsumerGroupRow;
import io.holdfast.internal.v1.ConsumerGroupTableRow;
import io.holdfast.internal.v1.TransactionEnd;
import io.holdfast.internal.v1.TransactionStamp;
import io.holdfast.storage.state.StateTables.Update;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The consumer groups of a shard. Replicated state: only the apply thread changes it, and checkpoints store it. Not thread-safe. */
public final class ConsumerGroupTable implements ReplicatedTable {
    public static final TableType<ConsumerGroupTable> TYPE = new TableType<>(3, ConsumerGroupTable::load);

    /** Kafka's clients get a version in 31 bits. */
    private static final long SKIPPED_VERSIONS = 1 << 24;

    private final Map<String, ConsumerGroupState> states = new TreeMap<>();
    /** Groups that changed since the last checkpoint. */
    private final Set<String> dirty = new HashSet<>();
    /** The groups in which a producer may have staged offsets, by its id. */
    private final SetMultimap<Long, String> staging = HashMultimap.create();
    /** Highest version of a deleted group. A new group continues from there, so it never repeats the ownership epochs of an earlier one. */
    private long deletedVersion;

    private final GroupSizes sizes = new GroupSizes();
    private boolean isHeadDirty;

    private volatile int size;

    @Override
    public ConsumerGroupReply apply(ByteString command, AppliedEntry entry) throws IOException {
        return ConsumerGroupReply.newBuilder()
                .addAllResults(apply(ConsumerGroupCommand.parseFrom(command), entry))
                .build();
    }

    /** @return one result per operation */
    List<ConsumerGroupResult> apply(ConsumerGroupCommand command, AppliedEntry entry) {
        return command.getOperationsList().stream()
                .map(operation -> apply(operation, entry))
                .toList();
    }

    private ConsumerGroupResult apply(ConsumerGroupOperation operation, AppliedEntry entry) {
        String name = operation.getGroup();
        ConsumerGroupResult.Builder result = ConsumerGroupResult.newBuilder();
        ConsumerGroupState state = states.get(name);
        if (operation.hasCreate()) {
            if (state == null) {
                create(name, operation.getCreate(), entry);
            }
            return result.setExists(state != null).build();
        }
        if (operation.hasGeneration()) {
            boolean isCurrent = operation.getGeneration().getTerm() == entry.term();
            if (isCurrent) {
                changeGeneration(name, operation.getGeneration(), entry);
            }
            return result.setOtherTerm(!isCurrent).build();
        }
        if (state == null) {
            return result.setUnknownGroup(true).build();
        }
        changed(name);
        switch (operation.getOperationCase()) {
            case JOIN -> state.join(operation.getJoin(), result);
            case REPORT -> state.report(operation.getReport());
            case LEAVE -> {
                if (operation.getLeave().getTerm() == 0 || operation.getLeave().getTerm() == entry.term()) {
                    state.leave(operation.getLeave());
                }
            }
            case TOPICS -> state.topics(operation.getTopics());
            case INTEREST -> state.changeInterest(operation.getInterest());
            case LOCKS -> state.changeLocks(operation.getLocks(), result);
            case ASSIGN -> state.assign(operation.getAssign());
            case COMMIT -> {
                ConsumerGroupCommit commit = operation.getCommit();
                if (!commit.hasTransaction() || joins(name, commit.getTransaction(), entry, result)) {
                    state.commit(commit, result);
                }
            }
            case STAGE -> {
                if (joins(name, operation.getStage().getTransaction(), entry, result)) {
                    state.stage(operation.getStage());
                }
            }
            case SEEK -> state.seek(operation.getSeek());
            case DELETE -> {
                if (state.members().isEmpty()) {
                    delete(state);
                } else {
                    result.setHasMembers(true);
                }
            }
            default -> throw new IllegalArgumentException("the operation is from a newer Holdfast version");
        }
        return result.build();
    }

    private ConsumerGroupState create(String name, ConsumerGroupCreate create, AppliedEntry entry) {
        ConsumerGroupState state = new ConsumerGroupState(name, create, deletedVersion, entry.nowMs());
        states.put(name, state);
        size = states.size();
        changed(name);
        return state;
    }

    private void delete(ConsumerGroupState state) {
        deletedVersion = Math.max(deletedVersion, state.version());
        states.remove(state.name());
        size = states.size();
    }

    private void changeGeneration(String name, ConsumerGroupGeneration change, AppliedEntry entry) {
        ConsumerGroupState known = states.get(name);
        ConsumerGroupState state = known == null ? create(name, change.getCreate(), entry) : known;
        state.changeGeneration(change.getRow(), known == null);
        changed(name);
        if (state.hasEnded()) {
            delete(state);
        }
    }

    private boolean joins(
            String group, TransactionStamp transaction, AppliedEntry entry, ConsumerGroupResult.Builder result) {
        if (!entry.transactions().join(transaction)) {
            result.setTransactionEnded(true);
            return false;
        }
        staging.put(transaction.getProducerId(), group);
        return true;
    }

    @Override
    public void transactionEnded(TransactionEnd end, AppliedEntry entry) {
        for (String name : staging.removeAll(end.getProducerId())) {
            ConsumerGroupState state = states.get(name);
            if (state != null) {
                state.end(end);
                changed(name);
                noteStaged(state);
            }
        }
    }

    @Override
    public void recovered(Recovery recovery, long nowMs) {
        long highest =
                states.values().stream().mapToLong(ConsumerGroupState::version).reduce(deletedVersion, Math::max);
        deletedVersion = recovery.ahead(highest, SKIPPED_VERSIONS);
        states.values().forEach(state -> state.restartAt(deletedVersion));
        states.keySet().forEach(this::changed);
        isHeadDirty = true;
    }

    private void changed(String name) {
        dirty.add(name);
        sizes.changed(name);
    }

    @Override
    public long heapBytes() {
        return sizes.total(states);
    }

    private void noteStaged(ConsumerGroupState state) {
        for (Ownership partition : state.partitions()) {
            partition.staged().forEach(offset -> staging.put(offset.getProducerId(), state.name()));
        }
    }

    @Nullable
    ConsumerGroupState state(String name) {
        return states.get(name);
    }

    /** Number of groups. Any thread. */
    int size() {
        return size;
    }

    Collection<ConsumerGroupState> states() {
        return Collections.unmodifiableCollection(states.values());
    }

    // ---- rows

    private static ConsumerGroupTable load(ComponentRows rows) throws IOException {
        List<ConsumerGroupRow> groups = new ArrayList<>();
        rows.readAll((key, value) -> groups.add(ConsumerGroupRow.parseFrom(value)));
        ConsumerGroupTable table = of(groups);
        byte[] head = rows.get(rows.headKey());
        table.deletedVersion =
                head == null ? 0 : ConsumerGroupTableRow.parseFrom(head).getDeletedVersion();
        return table;
    }

    static ConsumerGroupTable of(List<ConsumerGroupRow> rows) {
        ConsumerGroupTable table = new ConsumerGroupTable();
        rows.forEach(row -> table.states.put(row.getName(), ConsumerGroupState.of(row)));
        table.states.values().forEach(table::noteStaged);
        table.states.keySet().forEach(table.sizes::changed);
        table.size = table.states.size();
        return table;
    }

    @Nullable
    ConsumerGroupRow row(String name) {
        ConsumerGroupState state = states.get(name);
        return state == null ? null : state.row();
    }

    @Override
    public void store(ComponentRows rows, Update checkpoint) {
        if (isHeadDirty || !dirty.isEmpty()) {
            isHeadDirty = false;
            rows.put(
                    checkpoint,
                    rows.headKey(),
                    ConsumerGroupTableRow.newBuilder()
                            .setDeletedVersion(deletedVersion)
                            .build());
        }
        for (String name : dirty) {
            rows.put(checkpoint, rows.key(name), row(name));
        }
        dirty.clear();
    }
}
