package io.holdfast.consensus.consumer;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A cluster whose only topic is {@link #NAME}. */
public final class OneTopic implements TopicSource {
    static final String NAME = "t";

    int partitions = 1;

    /** Of the last partition; null if that was not split off. */
    @Nullable
    Parent parentOfLast;

    Topic topic() {
        return new Topic(1, NAME, partitions);
    }

    @Override
    public @Nullable Topic topic(String name) {
        return name.equals(NAME) ? topic() : null;
    }

    @Override
    public Collection<Topic> topicsWithPrefix(String prefix) {
        return NAME.startsWith(prefix) ? List.of(topic()) : List.of();
    }

    @Override
    public Set<String> racks(Topic topic, int partition) {
        return Set.of();
    }

    @Override
    public Map<Integer, Parent> parents(Topic topic) {
        return parentOfLast == null ? Map.of() : Map.of(partitions - 1, parentOfLast);
    }

    @Override
    public boolean isDeleted(long topicId) {
        return false;
    }

    @Override
    public long nextTopicId() {
        return 2;
    }
}
