package io.holdfast.cli.mirror;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MirroredTopic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The two clusters of a comparison. */
record Sides(HoldfastClient target, MirrorSource source, TopicChoice choice, Notes notes) {
    private static final long PAUSE_MS = 1_000;

    /** The chosen topics at one moment. */
    record Look(DescribedTopics sources, DescribedTopics targets) {
        /** Those that both sides have described. */
        List<TopicComparison> topics() {
            List<TopicComparison> topics = new ArrayList<>();
            for (MirroredTopic from : sources.found().values()) {
                MirroredTopic to = targets.found().get(from.name());
                if (to != null) {
                    topics.add(new TopicComparison(from, to));
                }
            }
            return topics;
        }
    }

    /** The target comes first, so that a mirror is never ahead of its source. */
    Look look() throws IOException {
        DescribedTopics targets = DescribedTopics.ofTarget(target, choice);
        return new Look(source.describe(choice, notes), targets);
    }

    /** Between two looks. */
    static void pause() throws InterruptedException {
        Thread.sleep(PAUSE_MS);
    }
}
