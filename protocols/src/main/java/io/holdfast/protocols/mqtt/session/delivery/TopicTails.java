package io.holdfast.protocols.mqtt.session.delivery;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.TopicRow;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;

/** The tails of the topics that MQTT sessions of this node follow. Any thread. */
final class TopicTails {
    final TailReaders readers = new TailReaders();

    private final TopicReads logs;
    private final Executor executor;
    private final MemoryShare memory;

    /** By the id of the topic. Guarded by this object, like {@link #users}. */
    private final Map<Long, TopicTail> tails = new HashMap<>();

    private final Multiset<Long> users = HashMultiset.create();

    TopicTails(TopicReads logs, MemoryShare memory, Executor executor) {
        this.memory = memory;
        this.logs = logs;
        this.executor = executor;
    }

    /** The caller must {@link #leave} it. */
    synchronized TopicTail join(TopicRow topic) {
        users.add(topic.getTopicId());
        return tails.computeIfAbsent(topic.getTopicId(), id -> {
            TopicTail tail = new TopicTail(topic, logs, readers, memory, executor);
            tail.tick(topic);
            return tail;
        });
    }

    synchronized void leave(long topicId) {
        users.remove(topicId);
    }

    synchronized void tick(MetadataImage image) {
        tails.entrySet().removeIf(entry -> {
            TopicRow topic = image.topic(entry.getKey());
            boolean isOver = topic == null ? entry.getKey() < image.nextTopicId() : !users.contains(entry.getKey());
            if (isOver) {
                entry.getValue().close();
            } else if (topic != null) {
                entry.getValue().tick(topic);
            }
            return isOver;
        });
    }

    long bytes() {
        return memory.used();
    }

    synchronized void close() {
        tails.values().forEach(TopicTail::close);
        tails.clear();
    }
}
