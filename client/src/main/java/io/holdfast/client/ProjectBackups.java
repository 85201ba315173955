package io.holdfast.client;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.holdfast.v1.DeleteTopicRequest;
import io.holdfast.v1.QueueGroupServiceGrpc;
import io.holdfast.v1.SubscriptionEntry;
import io.holdfast.v1.TopicEntry;
import io.holdfast.v1.TopicServiceGrpc;
import io.holdfast.v1.UpdateQueueGroupRequest;
import io.holdfast.v1.UpdateTopicRequest;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Copies and restores what the clients of Google Pub/Sub know about topics and queue groups besides their settings. Each entry is opaque.
 * Methods block and throw {@link HoldfastException}. Thread-safe.
 */
public final class ProjectBackups {
    private final UnaryCalls calls;

    ProjectBackups(UnaryCalls calls) {
        this.calls = calls;
    }

    /** The entries of topics by their names, and those of queue groups by {@code TOPIC/GROUP}. */
    public Map<String, byte[]> export() {
        return entries(new TopicAdmin(calls).rows("", true), new QueueGroupAdmin(calls).rows("", true));
    }

    static Map<String, byte[]> entries(Stream<io.holdfast.v1.Topic> topics, Stream<io.holdfast.v1.QueueGroup> groups) {
        Map<String, byte[]> entries = new TreeMap<>();
        topics.filter(topic -> topic.hasEntry())
                .forEach(topic -> entries.put(topic.getName(), topic.getEntry().toByteArray()));
        groups.filter(group -> group.hasEntry())
                .forEach(group -> entries.put(
                        group.getTopic() + "/" + group.getName(),
                        group.getEntry().toByteArray()));
        return entries;
    }

    /** Gives a restored queue group its entry. */
    public void restore(String topic, String group, byte[] entry) {
        UpdateQueueGroupRequest request = UpdateQueueGroupRequest.newBuilder()
                .setTopic(topic)
                .setName(group)
                .setEntry(parse(SubscriptionEntry.parser(), entry))
                .build();
        calls.repeat(QueueGroupServiceGrpc::newBlockingStub, service -> service.updateQueueGroup(request));
    }

    /** Gives a restored topic its entry. Restore its queue groups first: a topic that had left its project does so only if it has some. */
    public void restore(String topic, byte[] entry) {
        UpdateTopicRequest request = UpdateTopicRequest.newBuilder()
                .setName(topic)
                .setEntry(parse(TopicEntry.parser(), entry))
                .build();
        calls.repeat(TopicServiceGrpc::newBlockingStub, service -> service.updateTopic(request));
        try {
            if (request.getEntry().getDeleted()) {
                leaveToGroups(topic);
            }
        } catch (HoldfastException e) {
            throw e.afterFirstSteps();
        }
    }

    private void leaveToGroups(String topic) {
        if (!new QueueGroupAdmin(calls).list(topic, true).isEmpty()) {
            DeleteTopicRequest leave = DeleteTopicRequest.newBuilder()
                    .setName(topic)
                    .setKeepForGroups(true)
                    .build();
            calls.repeat(TopicServiceGrpc::newBlockingStub, service -> service.deleteTopic(leave));
        }
    }

    static <T> T parse(Parser<T> parser, byte[] entry) {
        try {
            return parser.parseFrom(entry);
        } catch (InvalidProtocolBufferException e) {
            throw HoldfastException.notApplied(
                    ErrorReason.INVALID_REQUEST, "restore the entry as it was exported: this one is invalid");
        }
    }
}
