package io.holdfast.cli.copy;

import io.holdfast.client.HoldfastException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** What a cluster has refused to copy. A final refusal holds up nothing else. Any thread. */
public final class CopyFailures {
    /** Stands for the topic of something that belongs to none. */
    public static final String NO_TOPIC = "";

    private final List<Failure> all = new ArrayList<>();

    /** One thing that is not copied. */
    public record Failure(String topic, String what, String reason) {}

    /** @throws HoldfastException if the cluster is not available, because each further step would wait as long */
    public void attempt(String topic, String what, Runnable step) {
        try {
            step.run();
        } catch (HoldfastException e) {
            if (e.isRetryable()) {
                throw e;
            }
            add(topic, what, String.valueOf(e.getMessage()));
        }
    }

    public synchronized void add(String topic, String what, String reason) {
        all.add(new Failure(topic, what, reason));
    }

    /** Drops the failures of these topics. */
    public synchronized void forget(Set<String> topics) {
        all.removeIf(one -> topics.contains(one.topic));
    }

    public synchronized boolean concern(String topic) {
        return all.stream().anyMatch(one -> one.topic.equals(topic));
    }

    public synchronized List<Failure> all() {
        return List.copyOf(all);
    }
}
