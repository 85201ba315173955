package io.holdfast.node.queue;

import io.holdfast.consensus.Timer;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.node.log.LogServices;
import io.holdfast.node.message.DeadLetterRoute;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.queue.letters.DeadLetterOperations;
import io.holdfast.node.queue.letters.LetterTopics;
import io.holdfast.node.queue.push.PushGroups;
import io.holdfast.node.queue.snapshot.SnapshotServices;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.transaction.TransactionGate;

/** Adds the services of queue groups. Ends expired leases, drops expired records and moves dead letters. */
public final class QueueServices implements AutoCloseable {
    private final LocalQueues local;
    private final QueueOperations members;
    private final QueueTicker ticker;
    private final SweepTicker sweeps;
    private final GroupDrains drains;
    private final DirectLetters directLetters;
    private final TemporaryDeadLetterRoute temporaryLetters;
    private final SnapshotServices snapshots;
    private final PushGroups push;
    private final IdleQueueGroups idle;

    public QueueServices(
            NodeContext node,
            LogServices log,
            TransactionGate transactions,
            ParentGates gates,
            DeadLetterRoute exchanges) {
        ClusterState state = node.state();
        QueueMetrics metrics = new QueueMetrics(node.metrics().registry());
        QueueGroupDirectory groups = new QueueGroupDirectory(node, log::ends);
        LeaseTokens tokens = new LeaseTokens(state.publicClusterId());
        SplitPartitions split = new SplitPartitions(node, log.appends(), gates);
        idle = new IdleQueueGroups(node, groups);
        local = new LocalQueues(state, idle, log.appends(), transactions, split, metrics, node.executor());
        SettlementRouter settlements = new SettlementRouter(state, local, tokens, node.forwarder(), node.executor());
        LocalLeases leases = new LocalLeases(local, settlements, tokens, metrics, node.executor(), node.timer());
        LetterTopics letters = new LetterTopics(node, log);
        Redrive redrive = new Redrive(state, local, new DeadLetterReads(letters), node.forwarder());
        QueueRouter polls = new QueueRouter(state, leases, node.forwarder(), Timer.of(node.timer(), node.executor()));

        WindowNotices windows = new WindowNotices(state, node.forwarder());
        node.api().addInternal(new QueueNodeOperations(local, leases, split, log.appends(), windows).service());
        members = new QueueOperations(node, groups, polls, settlements, windows);
        node.api().add(members.service());
        node.api().add(new QueueGroupOperations(node, groups, local, redrive).service());
        node.api()
                .add(new DeadLetterOperations(node.headers(), node.access(), groups::get, letters, redrive).service());
        snapshots = new SnapshotServices(node, log.appends(), new GroupsAtSnapshots(node, groups, local));
        DeadLetterWriter writer = new DeadLetterWriter(node, log.appends());
        directLetters = new DirectLetters(node, writer);
        temporaryLetters = new TemporaryDeadLetterRoute(exchanges, directLetters);
        DeadLetterMover mover = new DeadLetterMover(
                state,
                node.access().isEnforced(),
                node.memory().share(MemoryUse.DEAD_LETTERS),
                writer,
                new DeadLetterExchangeSender(state, node.access().isEnforced(), exchanges),
                metrics,
                Timer.of(node.timer(), node.executor()));
        drains = new GroupDrains(node);
        ticker = new QueueTicker(state, mover, () -> gates.round(split), metrics, node.executor(), node.timer());
        sweeps = new SweepTicker(state, node.executor(), node.timer());
        push = new PushGroups(node, new QueuesForPush(node, leases, settlements));
    }

    public LocalQueues local() {
        return local;
    }

    public DeadLetterRoute.Direct directLetters() {
        return directLetters;
    }

    public DeadLetterRoute temporaryLetters() {
        return temporaryLetters;
    }

    /** Stops pushing. Call it while the partitions still take settlements. */
    public void drain() {
        push.close();
    }

    @Override
    public void close() {
        push.close();
        members.stop();
        ticker.close();
        idle.close();
        sweeps.close();
        drains.close();
        snapshots.close();
    }

    public IdleQueueGroups idle() {
        return idle;
    }
}
