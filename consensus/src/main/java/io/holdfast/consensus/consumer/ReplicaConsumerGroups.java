package io.holdfast.consensus.consumer;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.EntryProposer;
import io.holdfast.consensus.component.Replica;
import io.holdfast.consensus.component.ReplicaComponent;
import io.holdfast.consensus.component.ReplicaLeadership;
import io.holdfast.internal.v1.ConsumerGroupPositions;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The consumer groups of a replica. Gives {@link ConsumerGroupCoordinator} access to the replica. Any thread. */
public final class ReplicaConsumerGroups extends ReplicaLeadership implements ReplicaComponent, GroupShard {
    private final ConsumerGroupCoordinator coordinator;

    public ReplicaConsumerGroups(Replica replica, ConsumerGroupResources resources) {
        super(replica);
        coordinator = new ConsumerGroupCoordinator(this, resources);
    }

    /** The coordinator. The replica must be open; see {@link Replica#activate}. */
    public ConsumerGroupCoordinator coordinator() {
        return coordinator;
    }

    @Override
    public void leadershipGained() {
        coordinator.leads();
    }

    @Override
    public void leadershipLost(Refusal notLeader) {
        coordinator.follows(notLeader);
    }

    @Override
    public boolean isActive() {
        return coordinator.isActive();
    }

    @Override
    public EntryProposer entries() {
        return replica().entries();
    }

    @Override
    public CompletableFuture<Void> barrier() {
        return replica().barrier();
    }

    /**
     * The committed positions of the groups. Does not activate the partition.
     *
     * @param topicIds empty for all topics
     */
    public List<ConsumerGroupPositions> positions(Collection<Long> topicIds) {
        return replica().ask(ConsumerGroupTable.TYPE, table -> Positions.of(table, topicIds));
    }

    /** The groups without members and staged offsets. Does not activate the partition. */
    public List<UnusedGroup> unused() {
        return replica()
                .ask(
                        ConsumerGroupTable.TYPE,
                        table -> table.states().stream()
                                .filter(ConsumerGroupState::isUnused)
                                .map(UnusedGroup::of)
                                .toList());
    }

    /** Number of groups. Does not activate the partition, and loads a hibernated one only once. */
    public long size() {
        return replica().number(ConsumerGroupTable.TYPE, ConsumerGroupTable::size);
    }

    @Override
    public <T> T askEvenIfHibernated(Function<ConsumerGroupTable, T> question) {
        return replica().isHibernated() ? replica().ask(ConsumerGroupTable.TYPE, question::apply) : ask(question);
    }

    /** Asks the table of an open replica. */
    @Override
    public <T> T ask(Function<ConsumerGroupTable, T> question) {
        return replica().ask(ConsumerGroupTable.TYPE, question::apply, hibernated -> {
            throw notLeader();
        });
    }
}
