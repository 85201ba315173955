package io.holdfast.protocols.kafka;

import com.google.protobuf.ByteString;
import io.holdfast.internal.v1.GenerationMember;
import io.holdfast.internal.v1.GenerationPhase;
import io.holdfast.internal.v1.GenerationRow;
import io.holdfast.internal.v1.MemberProtocol;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a classic group keeps when its coordinator moves. */
public record StoredGeneration(
        int number, Phase phase, String protocolType, String protocol, String leader, List<Member> members) {
    /** Where a group is between two assignments. */
    public enum Phase {
        EMPTY,
        JOINING,
        ASSIGNING,
        STABLE
    }

    /** A way to assign partitions that a member knows, with what the leader must know of the member for it. */
    public record Protocol(String name, byte[] metadata) {}

    /** @param readTopics those of its subscription that its user may read */
    public record Member(
            String id,
            @Nullable String instanceId,
            String clientId,
            String clientHost,
            long sessionMs,
            long rebalanceMs,
            List<Protocol> protocols,
            byte[] assignment,
            List<String> readTopics) {
        private static Member of(GenerationMember row) {
            return new Member(
                    row.getId(),
                    row.hasInstance() ? row.getInstance() : null,
                    row.getClientId(),
                    row.getClientHost(),
                    row.getSessionMs(),
                    row.getRebalanceMs(),
                    row.getProtocolsList().stream()
                            .map(one -> new Protocol(
                                    one.getName(), one.getMetadata().toByteArray()))
                            .toList(),
                    row.getAssignment().toByteArray(),
                    row.getReadTopicsList());
        }

        private GenerationMember row() {
            GenerationMember.Builder row = GenerationMember.newBuilder()
                    .setId(id)
                    .setClientId(clientId)
                    .setClientHost(clientHost)
                    .setSessionMs(sessionMs)
                    .setRebalanceMs(rebalanceMs)
                    .setAssignment(ByteString.copyFrom(assignment))
                    .addAllReadTopics(readTopics);
            if (instanceId != null) {
                row.setInstance(instanceId);
            }
            protocols.forEach(one -> row.addProtocols(
                    MemberProtocol.newBuilder().setName(one.name).setMetadata(ByteString.copyFrom(one.metadata))));
            return row.build();
        }
    }

    static StoredGeneration of(GenerationRow row) {
        Phase phase = switch (row.getPhase()) {
            case GENERATION_PHASE_STABLE -> Phase.STABLE;
            case GENERATION_PHASE_ASSIGNING -> Phase.ASSIGNING;
            default -> Phase.JOINING;
        };
        return new StoredGeneration(
                row.getNumber(),
                phase,
                row.getProtocolType(),
                row.getProtocol(),
                row.getLeader(),
                row.getMembersList().stream().map(Member::of).toList());
    }

    GenerationRow row() {
        return GenerationRow.newBuilder()
                .setNumber(number)
                .setPhase(
                        switch (phase) {
                            case EMPTY -> GenerationPhase.GENERATION_PHASE_UNSPECIFIED;
                            case JOINING -> GenerationPhase.GENERATION_PHASE_JOINING;
                            case ASSIGNING -> GenerationPhase.GENERATION_PHASE_ASSIGNING;
                            case STABLE -> GenerationPhase.GENERATION_PHASE_STABLE;
                        })
                .setProtocolType(protocolType)
                .setProtocol(protocol)
                .setLeader(leader)
                .addAllMembers(members.stream().map(Member::row).toList())
                .build();
    }
}
