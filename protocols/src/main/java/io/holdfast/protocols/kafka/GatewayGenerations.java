package io.holdfast.protocols.kafka;

import com.google.common.collect.Maps;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.consumer.ConsumerGroupServices;
import io.holdfast.v1.WriteOutcome;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** The stored generations of classic groups. The gateway admits a request before it calls this. Any thread. */
public final class GatewayGenerations {
    private final ConsumerGroupServices services;

    /** A shard of groups, with the term in which this node leads it. What the gateway has read of the shard holds during that term. */
    public record LedShard(int partition, long topicId, long term) {
        private GroupId id() {
            return GroupId.ofPartition(topicId, partition);
        }
    }

    GatewayGenerations(ConsumerGroupServices services) {
        this.services = services;
    }

    /** The refusal for a group that is in none of the {@link #ledShards}. */
    public static Refusal notLeader() {
        return Refusal.notLeader(WriteOutcome.WRITE_OUTCOME_NOT_APPLIED, 0, "");
    }

    /** Without the hibernated ones, which have no members. */
    public Set<LedShard> ledShards() {
        return services.coordinated().terms().entrySet().stream()
                .map(led -> new LedShard(led.getKey().partition(), led.getKey().topicId(), led.getValue()))
                .collect(Collectors.toSet());
    }

    public boolean isIn(LedShard shard, String group) {
        return services.coordinated().shard(group).equals(shard.id());
    }

    /** Puts the shard of a group among the {@link #ledShards}, or keeps it there. Fails if another node leads it. */
    public CompletableFuture<Void> activate(String group) {
        return services.coordinated().activate(group);
    }

    /**
     * The generations that have members, by group.
     *
     * @throws Refusal if the shard has closed meanwhile
     */
    public Map<String, StoredGeneration> read(LedShard shard) {
        return Map.copyOf(Maps.transformValues(services.coordinated().generations(shard.id()), StoredGeneration::of));
    }

    /** Completes when a majority has the generation. Fails if the shard's term is over. */
    public CompletableFuture<Void> write(LedShard shard, String group, StoredGeneration generation) {
        return services.coordinated().storeGeneration(group, generation.row(), shard.term);
    }
}
