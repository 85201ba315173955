package io.holdfast.node.consumer;

import io.holdfast.v1.ConsumerGroupMember;
import io.holdfast.v1.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The members that a gateway keeps in memory, of the groups that this node coordinates. Any thread; no method may block. */
public interface GatewayMembers {
    /** Those with members. */
    Set<String> groups();

    boolean hasMembers(String group);

    /** Each member, with the partitions that it owns. These have the names of their topics, but no ids. */
    Map<ConsumerGroupMember, List<TopicPartition>> members(String group);
}
