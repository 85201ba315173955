package io.holdfast.node.transaction;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.holdfast.internal.v1.TransactionNodeServiceGrpc;
import io.holdfast.node.metadata.SystemTopics;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RepeatedTask;

/** Adds the services of transactions, and ends the overdue transactions that this node coordinates. */
public final class TransactionServices implements AutoCloseable {
    private static final long TICK_MS = 100;
    private static final long FORGOTTEN_TICK_MS = 5_000;

    private final TransactionGate gate;
    private final CommitPauses pauses;
    private final RepeatedTask ticks;
    private final ForgottenTransactions forgotten;
    private final RepeatedTask forgottenTicks;

    public TransactionServices(NodeContext node) {
        ParticipantLeaders participants = new ParticipantLeaders(node);
        TransactionCoordinators coordinators = new TransactionCoordinators(node, participants);
        TransactionViews views = new TransactionViews(node, coordinators);
        gate = new TransactionGate(node, coordinators);
        pauses = new CommitPauses(node, coordinators);
        node.api().add(new TransactionOperations(node, coordinators, views).service());
        node.api()
                .addInternal(ApiService.of(TransactionNodeServiceGrpc.getServiceDescriptor())
                        .unary(TransactionNodeServiceGrpc.getEnlistMethod(), coordinators::enlist)
                        .unary(
                                TransactionNodeServiceGrpc.getEndTransactionsMethod(),
                                (context, request) -> participants.endHere(request))
                        .unary(TransactionNodeServiceGrpc.getListTransactionalIdsMethod(), views::listShard)
                        .unary(TransactionNodeServiceGrpc.getGetTransactionalIdMethod(), coordinators::get)
                        .unary(TransactionNodeServiceGrpc.getPauseCommitsMethod(), pauses::change)
                        .build());
        ticks = new RepeatedTask(
                coordinators::tick,
                () -> node.state().image().topic(SystemTopics.TRANSACTIONS) != null,
                TICK_MS,
                node.executor(),
                node.timer());
        forgotten = new ForgottenTransactions(node, coordinators, participants);
        forgottenTicks = new RepeatedTask(forgotten::tick, FORGOTTEN_TICK_MS, node.executor(), node.timer());

        MetricRegistry registry = node.metrics().registry();
        registry.register("holdfast.transactions.active", (Gauge<Long>) coordinators::activeCount);
        registry.register(
                "holdfast.transactions.oldest.seconds", (Gauge<Double>) () -> coordinators.oldestAgeMs() / 1000.0);
    }

    /** For the features whose writes can be part of a transaction. */
    public TransactionGate gate() {
        return gate;
    }

    public ForgottenTransactions forgotten() {
        return forgotten;
    }

    public CommitPauses pauses() {
        return pauses;
    }

    @Override
    public void close() {
        forgottenTicks.close();
        ticks.close();
    }
}
