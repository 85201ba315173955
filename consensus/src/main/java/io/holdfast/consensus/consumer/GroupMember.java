package io.holdfast.consensus.consumer;

import io.holdfast.internal.v1.ConsumerGroupMemberRow;
import java.util.List;

/** A member of a consumer group. Part of the replicated {@link ConsumerGroupState}. */
final class GroupMember {
    private final String id;
    private final String instance;
    private String rack;
    private List<String> topics;
    private boolean away;
    private boolean takesAtOnce;
    private long viewVersion;

    GroupMember(String id, String instance, String rack, List<String> topics) {
        this.id = id;
        this.instance = instance;
        this.rack = rack;
        this.topics = List.copyOf(topics);
    }

    static GroupMember of(ConsumerGroupMemberRow row) {
        GroupMember member = new GroupMember(row.getId(), row.getInstance(), row.getRack(), row.getTopicsList());
        member.away = row.getAway();
        member.takesAtOnce = row.getTakesAtOnce();
        member.viewVersion = row.getViewVersion();
        return member;
    }

    ConsumerGroupMemberRow row() {
        return ConsumerGroupMemberRow.newBuilder()
                .setId(id)
                .setInstance(instance)
                .setRack(rack)
                .addAllTopics(topics)
                .setAway(away)
                .setTakesAtOnce(takesAtOnce)
                .setViewVersion(viewVersion)
                .build();
    }

    String id() {
        return id;
    }

    /** The instance id that the member chose; empty if it has none. */
    String instance() {
        return instance;
    }

    String rack() {
        return rack;
    }

    /** The subscribed topics: names, or prefixes that end with '*'. */
    List<String> topics() {
        return topics;
    }

    boolean subscribes(String topic) {
        for (String wanted : topics) {
            if (wanted.endsWith("*")
                    ? topic.startsWith(wanted.substring(0, wanted.length() - 1))
                    : topic.equals(wanted)) {
                return true;
            }
        }
        return false;
    }

    boolean differs(String otherRack, List<String> otherTopics) {
        return !rack.equals(otherRack) || !topics.equals(otherTopics);
    }

    void update(String newRack, List<String> newTopics) {
        rack = newRack;
        topics = List.copyOf(newTopics);
    }

    /** Whether the member has left temporarily, so that its partitions are reserved for it. */
    boolean isAway() {
        return away;
    }

    void leaveForAWhile() {
        away = true;
    }

    /** Version of the group at which this member's partitions last changed. */
    long viewVersion() {
        return viewVersion;
    }

    void viewChanged(long version) {
        viewVersion = version;
    }

    /** Whether the member takes a partition without waiting for its parent, if it was split off, or for its staged offsets. */
    boolean takesAtOnce() {
        return takesAtOnce;
    }

    void setTakesAtOnce(boolean atOnce) {
        takesAtOnce = atOnce;
    }
}
