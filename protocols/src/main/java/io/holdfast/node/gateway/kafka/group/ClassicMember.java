package io.holdfast.node.gateway.kafka.group;

import io.holdfast.node.gateway.kafka.wire.ClientProgram;
import io.holdfast.protocols.kafka.GatewayGroups.Interest;
import io.holdfast.protocols.kafka.StoredGeneration;
import io.holdfast.protocols.kafka.StoredGeneration.Protocol;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.ConsumerProtocolSubscription;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.jspecify.annotations.Nullable;

/** A member of a {@link ClassicGroup}, which is the only one to change it. */
final class ClassicMember {
    /**
     * What a member says when it joins.
     *
     * @param instanceId name that the member keeps over restarts; null for none
     */
    record Joining(
            String memberId,
            @Nullable String instanceId,
            ClientProgram client,
            String protocolType,
            List<Protocol> protocols,
            long sessionNanos,
            long rebalanceNanos) {
        /** The topics that the member subscribes to; null if it is not a consumer, or its metadata cannot be read. */
        @Nullable
        Set<String> topics() {
            if (!protocolType.equals(KafkaGroupAdmin.CONSUMER)) {
                return null;
            }
            Set<String> topics = new HashSet<>();
            try {
                // Later versions only add fields, so the first version reads the topics of all.
                protocols.forEach(one -> topics.addAll(new ConsumerProtocolSubscription(
                                new ByteBufferAccessor(
                                        ByteBuffer.wrap(one.metadata()).position(Short.BYTES)),
                                (short) 0)
                        .topics()));
            } catch (RuntimeException unreadable) {
                return null;
            }
            return topics;
        }

        /** Memory that this takes, about. */
        long bytes() {
            return memberId.length()
                    + (instanceId == null ? 0 : instanceId.length())
                    + client.id().length()
                    + protocolType.length()
                    + protocols.stream()
                            .mapToLong(one -> one.name().length() + one.metadata().length)
                            .sum();
        }
    }

    final String id;
    Joining said;
    byte[] assignment = new byte[0];
    long heardNanos;
    /** Whether it belongs to a generation. Until then, it owns nothing, and it may come back with another id. */
    boolean isInGeneration;

    @Nullable
    Interest interest;

    @Nullable
    CompletableFuture<ClassicGroup.Joined> joining;

    @Nullable
    CompletableFuture<ClassicGroup.Synced> syncing;

    ClassicMember(Joining said, long nowNanos) {
        this.id = said.memberId;
        this.said = said;
        this.heardNanos = nowNanos;
    }

    /** A member that another coordinator has stored. Its session begins now. */
    static ClassicMember of(StoredGeneration.Member stored, String protocolType, long nowNanos) {
        ClassicMember member = new ClassicMember(
                new Joining(
                        stored.id(),
                        stored.instanceId(),
                        new ClientProgram(stored.clientId(), stored.clientHost()),
                        protocolType,
                        stored.protocols(),
                        TimeUnit.MILLISECONDS.toNanos(stored.sessionMs()),
                        TimeUnit.MILLISECONDS.toNanos(stored.rebalanceMs())),
                nowNanos);
        member.assignment = stored.assignment();
        member.isInGeneration = true;
        return member;
    }

    StoredGeneration.Member stored() {
        return new StoredGeneration.Member(
                id,
                said.instanceId,
                said.client.id(),
                said.client.host(),
                TimeUnit.NANOSECONDS.toMillis(said.sessionNanos),
                TimeUnit.NANOSECONDS.toMillis(said.rebalanceNanos),
                said.protocols,
                assignment,
                interest == null ? List.of() : interest.readTopics());
    }

    @Nullable
    String instanceId() {
        return said.instanceId;
    }

    byte[] metadata(String protocol) {
        return said.protocols.stream()
                .filter(one -> one.name().equals(protocol))
                .findFirst()
                .map(Protocol::metadata)
                .orElseGet(() -> new byte[0]);
    }
}
