package io.holdfast.consensus.transaction.coordinator;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.ComponentRows;
import io.holdfast.consensus.component.TableQuestion;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.ProducerEpoch;
import io.holdfast.internal.v1.TransactionAnswer;
import io.holdfast.internal.v1.TransactionOperation;
import io.holdfast.v1.WriteOutcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/** Three replicas of a shard, each with its table and its coordinator. Followers lag, and a former leader may not know that it is one. */
final class SimulatedShard {
    private record Entry(TransactionOperation operation, long nowMs) {}

    private final LossyNetwork network;
    private final List<Entry> log = new ArrayList<>();
    private final List<Member> members = new ArrayList<>();
    private Member leader;
    /** Sees each operation when it is committed. */
    BiConsumer<TransactionOperation, TransactionAnswer> observer = (operation, answer) -> {};
    /** Changes operations before they are written, to plant a bug. */
    UnaryOperator<TransactionOperation> tampering = UnaryOperator.identity();
    /** The least time of an entry. A shard's clock never goes back, also if a leader's time of day was ahead. */
    long earliestMs;

    SimulatedShard(LossyNetwork network, Participants participants) {
        this.network = network;
        for (int i = 0; i < 3; i++) {
            members.add(new Member(participants));
        }
        leader = members.get(0);
        network.after(100, this::tick);
    }

    private void tick() {
        for (Member member : members) {
            if (member == leader || network.fault(0.2)) {
                member.coordinator.tick("abandoned"::equals);
            }
        }
        network.after(100, this::tick);
    }

    /** Call before each step. */
    void disturb() {
        Member chosen = members.get(network.random.nextInt(members.size()));
        if (network.fault(0.05)) {
            chosen.applyUntil(chosen.applied + network.random.nextInt(log.size() - chosen.applied + 1));
        } else if (network.fault(0.03)) {
            chosen.applyUntil(log.size());
            leader = chosen;
        }
    }

    /** Usually the leader's. */
    TransactionCoordinator coordinator() {
        return (network.fault(0.2) ? members.get(network.random.nextInt(members.size())) : leader).coordinator;
    }

    TransactionTable table() {
        return leader.table;
    }

    ProducerEpoch current(String id) {
        return leader.ask(table -> table.get(id).row().getCurrent());
    }

    private final class Member implements TransactionShard {
        final TransactionTable table = new TransactionTable(
                new ComponentRows(null, GroupId.ofPartition(1, 0), 0, TransactionTable.TYPE)); // archives nothing
        final TransactionCoordinator coordinator;
        int applied;

        Member(Participants participants) {
            coordinator = new TransactionCoordinator(this, participants, network);
        }

        @Override
        public CompletableFuture<TransactionAnswer> submit(List<TransactionOperation> operations) {
            CompletableFuture<TransactionAnswer> result = new CompletableFuture<>();
            network.after(1 + network.random.nextInt(5), () -> {
                if (this != leader) {
                    result.completeExceptionally(Refusal.notLeader(WriteOutcome.WRITE_OUTCOME_NOT_APPLIED, 0, ""));
                    return;
                }
                TransactionAnswer answer = commit(operations);
                network.after(network.random.nextInt(3), () -> {
                    if (network.fault(0.05)) {
                        result.completeExceptionally(LossyNetwork.noAnswer());
                    } else {
                        result.complete(answer);
                    }
                });
            });
            return result;
        }

        private TransactionAnswer commit(List<TransactionOperation> operations) {
            TransactionAnswer answer = null;
            for (TransactionOperation operation : operations) {
                log.add(new Entry(tampering.apply(operation), Math.max(earliestMs, network.nowMs())));
                answer = applyUntil(log.size());
                observer.accept(operation, answer);
            }
            return answer;
        }

        TransactionAnswer applyUntil(int end) {
            TransactionAnswer last = null;
            try {
                for (; applied < end; applied++) {
                    last = table.apply(log.get(applied).operation, log.get(applied).nowMs);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return last;
        }

        @Override
        public <T> T ask(TableQuestion<TransactionTable, T> question) {
            try {
                return question.of(table);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public CompletableFuture<Void> barrier() {
            applyUntil(log.size());
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public long nowMs() {
            return network.nowMs();
        }
    }
}
