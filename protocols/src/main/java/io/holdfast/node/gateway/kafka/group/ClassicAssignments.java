package io.holdfast.node.gateway.kafka.group;

import com.google.common.base.Strings;
import io.holdfast.v1.ConsumerGroupMember;
import io.holdfast.v1.TopicPartition;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.message.ConsumerProtocolAssignment;
import org.apache.kafka.common.protocol.ByteBufferAccessor;

/** Translates the members of a classic group, and the assignments of its leader, for operators. */
final class ClassicAssignments {
    private ClassicAssignments() {}

    static Map<ConsumerGroupMember, List<TopicPartition>> of(ClassicGroup.View group) {
        Map<ConsumerGroupMember, List<TopicPartition>> members = new LinkedHashMap<>();
        for (ClassicGroup.MemberView member : group.members()) {
            Set<String> topics = member.said().topics();
            List<TopicPartition> owned = topics == null ? List.of() : partitions(member.assignment());
            members.put(
                    ConsumerGroupMember.newBuilder()
                            .setMemberId(member.id())
                            .setInstanceId(Strings.nullToEmpty(member.said().instanceId()))
                            .addAllTopics(topics == null ? Set.of() : new TreeSet<>(topics))
                            .setOwned(owned.size())
                            .build(),
                    owned);
        }
        return members;
    }

    /** Later versions only add fields, so the first version reads the partitions of all. */
    private static List<TopicPartition> partitions(byte[] assignment) {
        try {
            return new ConsumerProtocolAssignment(
                            new ByteBufferAccessor(ByteBuffer.wrap(assignment).position(Short.BYTES)), (short) 0)
                    .assignedPartitions().stream()
                            .flatMap(topic -> topic.partitions().stream()
                                    .map(partition -> TopicPartition.newBuilder()
                                            .setTopic(topic.topic())
                                            .setPartition(partition)
                                            .build()))
                            .toList();
        } catch (RuntimeException emptyOrUnreadable) {
            return List.of();
        }
    }
}
