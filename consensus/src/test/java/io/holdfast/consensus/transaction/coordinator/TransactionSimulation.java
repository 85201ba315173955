package io.holdfast.consensus.transaction.coordinator;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.Participant;
import io.holdfast.internal.v1.ProducerEpoch;
import io.holdfast.internal.v1.TransactionAnswer;
import io.holdfast.internal.v1.TransactionEnd;
import io.holdfast.internal.v1.TransactionEnlist;
import io.holdfast.internal.v1.TransactionOpen;
import io.holdfast.internal.v1.TransactionOperation;
import io.holdfast.internal.v1.TransactionStamp;
import io.holdfast.internal.v1.TransactionVerdict;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.TransactionRef;
import io.holdfast.v1.WriteOutcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/**
 * Producers, a coordinator and participants on a lossy network. Producers abort, stall, die, and are replaced while they still run. The
 * invariants are checked after each step, and the outcome of every transaction at the end. A violation is an {@link AssertionError}.
 */
final class TransactionSimulation {
    enum Bug {
        NONE,
        END_WITHOUT_EPOCH_CHECK,
        PARTICIPANT_NOT_ENLISTED,
        OFFSETS_BEFORE_DECISION
    }

    private static final long TIMEOUT_MS = 2_000;
    private static final List<String> IDS = List.of("a", "b", "keeps its epoch");
    /** Late requests can tear the transactions of this id. They use a partition of their own, and must only not hang. */
    private static final int KEEPS_EPOCH = 2;

    private static final int PARTITIONS = 3;
    private static final int GROUP_SHARD = PARTITIONS;
    private static final int OWN_PARTITION = PARTITIONS + 1;

    private final LossyNetwork network;
    private final SimulatedShard shard;
    private final Bug bug;
    private final List<SimulatedParticipant> participants = new ArrayList<>();
    private final List<Work> works = new ArrayList<>();
    /** The epochs whose commit is in the shard's log. */
    private final Set<ProducerEpoch> committed = new HashSet<>();
    /** By id: the first epoch of the instance that has it. */
    private final Map<String, Integer> takenOver = new HashMap<>();

    private boolean isStopping;
    private String violation;

    /** One transaction, as its producer knows it. */
    private final class Work {
        final int number = works.size();
        final int id;
        final TransactionRef transaction;
        final Set<Integer> written = new HashSet<>();
        /** Null as long as the producer does not know. */
        Boolean toldCommitted;

        Work(int id, TransactionRef transaction) {
            this.id = id;
            this.transaction = transaction;
            works.add(this);
        }

        boolean isCommitted() {
            return committed.contains(ProducerEpoch.newBuilder()
                    .setProducerId(transaction.getProducerId())
                    .setEpoch(transaction.getEpoch())
                    .build());
        }
    }

    TransactionSimulation(long seed, Bug bug) {
        this.bug = bug;
        network = new LossyNetwork(seed);
        for (int i = 0; i <= OWN_PARTITION; i++) {
            participants.add(new SimulatedParticipant(network::nowMs));
        }
        shard = new SimulatedShard(network, this::end);
        shard.observer = this::observe;
        if (bug == Bug.END_WITHOUT_EPOCH_CHECK) {
            shard.tampering = operation -> operation.hasCommit()
                    ? operation.toBuilder()
                            .setCaller(shard.current(operation.getId()))
                            .build()
                    : operation;
        }
    }

    /** Returns the number of committed transactions. */
    long run(long durationMs) {
        for (int id = 0; id < IDS.size(); id++) {
            startInstances(id);
        }
        runUntil(durationMs);
        isStopping = true;
        network.heal();
        runUntil(durationMs + 4 * TIMEOUT_MS);
        checkOutcomes();
        return works.stream()
                .filter(work -> work.id != KEEPS_EPOCH && work.isCommitted())
                .count();
    }

    private void runUntil(long endMs) {
        while (network.nowMs() < endMs) {
            shard.disturb();
            network.step();
            checkInvariants();
        }
    }

    // ---- producers

    private void startInstances(int id) {
        if (!isStopping) {
            open(id);
            network.after(network.random.nextInt(8_000), () -> startInstances(id));
        }
    }

    private void open(int id) {
        TransactionRef name = TransactionRef.newBuilder()
                .setId(IDS.get(id))
                .setKeepsEpoch(id == KEEPS_EPOCH)
                .build();
        TransactionOpen terms = TransactionOpen.newBuilder()
                .setTimeoutMs(TIMEOUT_MS)
                .setIdsMax(IDS.size())
                .setIdleMs(Long.MAX_VALUE)
                .build();
        then(network.call(() -> shard.coordinator().open(name, terms)), (opened, refusal) -> {
            if (refusal == null) {
                begin(id, opened.next());
            } else {
                open(id);
            }
        });
    }

    private void begin(int id, TransactionRef transaction) {
        Work work = new Work(id, transaction);
        List<CompletableFuture<?>> writes = new ArrayList<>();
        for (int i = network.random.nextInt(4); i > 0; i--) {
            writes.add(write(work, id == KEEPS_EPOCH ? OWN_PARTITION : network.random.nextInt(GROUP_SHARD + 1), 3));
        }
        if (network.fault(0.1)) {
            network.after(network.random.nextInt(30), () -> end(work, false));
        } else if (!network.fault(0.02)) {
            then(
                    CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new)),
                    (ok, refusal) ->
                            network.after(network.fault(0.03) ? TIMEOUT_MS : 0, () -> end(work, refusal == null)));
        }
    }

    private CompletableFuture<?> write(Work work, int participant, int attempts) {
        CompletableFuture<?> announced =
                work.id == KEEPS_EPOCH ? enlist(work, participant, false) : CompletableFuture.completedFuture(null);
        CompletableFuture<Boolean> written = announced
                .thenCompose(ok -> network.call(() -> enlist(work, participant, work.id == KEEPS_EPOCH)
                        .thenCompose(stamp -> network.call(() -> store(work, participant, stamp)))))
                .thenApply(ok -> work.written.add(participant));
        return attempts == 1
                ? written
                : written.exceptionallyCompose(
                        failure -> write(work, participant, attempts - 1).thenApply(ok -> true));
    }

    private CompletableFuture<TransactionStamp> enlist(Work work, int participant, boolean onlyVerify) {
        int enlisted = bug == Bug.PARTICIPANT_NOT_ENLISTED && participant == 1 ? 0 : participant;
        TransactionEnlist enlist = TransactionEnlist.newBuilder()
                .addParticipants(Participant.newBuilder().setPartition(enlisted))
                .setOnlyVerify(onlyVerify)
                .build();
        return network.call(() -> shard.coordinator().enlist(work.transaction, enlist, Integer.MAX_VALUE));
    }

    private CompletableFuture<Void> store(Work work, int participant, TransactionStamp stamp) {
        SimulatedParticipant target = participants.get(participant);
        if (participant != GROUP_SHARD) {
            target.append(stamp, work.number);
        } else {
            target.stage(stamp, work.id, work.number);
            if (bug == Bug.OFFSETS_BEFORE_DECISION) {
                target.endOffsets(TransactionEnd.newBuilder()
                        .setProducerId(stamp.getProducerId())
                        .setNumber(stamp.getNumber())
                        .setCommit(true)
                        .build());
            }
        }
        return CompletableFuture.completedFuture(null);
    }

    private void end(Work work, boolean commit) {
        then(network.call(() -> shard.coordinator().end(work.transaction, commit)), (decided, refusal) -> {
            if (refusal == null) {
                work.toldCommitted = commit;
                begin(work.id, decided.next());
            } else if (refusal.reason() == ErrorReason.ERROR_REASON_TRANSACTION_EXPIRED) {
                work.toldCommitted = false;
                end(work, false);
            } else if (refusal.reason() == ErrorReason.ERROR_REASON_PRODUCER_FENCED
                    || refusal.reason() == ErrorReason.ERROR_REASON_TRANSACTION_NOT_OPEN) {
                if (refusal.outcome() != WriteOutcome.WRITE_OUTCOME_UNKNOWN) {
                    work.toldCommitted = refusal.outcome() == WriteOutcome.WRITE_OUTCOME_APPLIED;
                }
            } else {
                end(work, commit);
            }
        });
    }

    /** Continues as a step of its own, unless the producers have stopped. */
    private <T> void then(CompletableFuture<T> call, BiConsumer<T, Refusal> next) {
        call.whenComplete((value, failure) -> network.after(0, () -> {
            if (!isStopping) {
                next.accept(value, failure == null ? null : (Refusal) FutureFailures.of(failure));
            }
        }));
    }

    private CompletableFuture<List<Participant>> end(TransactionEnd end, Collection<Participant> asked) {
        List<Participant> ended = new ArrayList<>();
        return CompletableFuture.allOf(asked.stream()
                        .map(participant -> network.call(() -> {
                                    participants.get(participant.getPartition()).end(end);
                                    return CompletableFuture.completedFuture(participant);
                                })
                                .thenAccept(ended::add))
                        .toArray(CompletableFuture[]::new))
                .handle((ok, failure) -> ended);
    }

    // ---- checks

    private void observe(TransactionOperation operation, TransactionAnswer answer) {
        if (answer.getVerdict() != TransactionVerdict.TRANSACTION_VERDICT_DONE) {
            return;
        }
        if (operation.hasOpen()) {
            takenOver.put(operation.getId(), answer.getNext().getEpoch());
        } else if (operation.hasCommit() || operation.hasEnlist()) {
            if (operation.getCaller().getEpoch() < takenOver.get(operation.getId())) {
                violation = "a fenced instance was not refused";
            }
            if (operation.getCommit()) {
                committed.add(operation.getCaller());
            }
        }
    }

    private void checkInvariants() {
        require(violation == null, violation);
        for (SimulatedParticipant partition : participants.subList(0, PARTITIONS)) {
            partition.checkNews(
                    number -> require(works.get(number).isCommitted(), "aborted read"),
                    number -> require(!works.get(number).isCommitted(), "lost write"));
        }
        for (long offset : participants.get(GROUP_SHARD).committedOffsets()) {
            require(works.get((int) offset).isCommitted(), "offset of a transaction that is not committed");
        }
    }

    private void checkOutcomes() {
        require(shard.table().activeCount() == 0, "hanging transaction in the coordinator");
        participants.forEach(one -> require(one.transactions.count() == 0, "hanging transaction in a participant"));
        Map<Integer, Long> lastOffsets = new HashMap<>();
        for (Work work : works) {
            if (work.id == KEEPS_EPOCH) {
                continue;
            }
            require(
                    work.toldCommitted == null || work.toldCommitted == work.isCommitted(),
                    "a producer was told the wrong result");
            for (int participant : work.isCommitted() ? work.written : Set.<Integer>of()) {
                if (participant == GROUP_SHARD) {
                    lastOffsets.put(work.id, (long) work.number);
                } else {
                    require(participants.get(participant).read.contains(work.number), "torn transaction");
                }
            }
        }
        require(
                Set.copyOf(participants.get(GROUP_SHARD).committedOffsets()).equals(Set.copyOf(lastOffsets.values())),
                "lost offset");
    }

    private void require(boolean holds, String violated) {
        if (!holds) {
            throw new AssertionError(violated + " at " + network.nowMs() + " ms");
        }
    }
}
