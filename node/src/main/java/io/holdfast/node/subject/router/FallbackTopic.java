package io.holdfast.node.subject.router;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.SubjectHomes;
import io.holdfast.consensus.metadata.SubjectHomes.Home;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.request.NodeContext;
import io.holdfast.subject.Subject;
import io.holdfast.v1.TopicConfig;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The ordinary topic that stores the messages which must be stored, but whose subjects have no home. Any thread; no method blocks. */
public final class FallbackTopic {
    public static final String NAME = SubjectHomes.FALLBACK;

    private static final TopicConfig CONFIG = TopicConfig.newBuilder()
            .setRetainFor(SubjectHomes.FALLBACK_AGE)
            .setRetainBytes(1L << 30)
            .build();

    private final NodeContext node;
    private final RecentMetadata recentMetadata;
    private final OnDemandTopic topic;

    FallbackTopic(NodeContext node, RecentMetadata recentMetadata) {
        this.node = node;
        this.recentMetadata = recentMetadata;
        topic = new OnDemandTopic(node, NAME, CONFIG);
    }

    /** Null before its first use, and after an operator has deleted it. */
    public static @Nullable TopicRow of(MetadataImage image) {
        return image.topic(NAME);
    }

    /**
     * The topic that keeps an acknowledged message of another protocol than MQTT, if its subject has no home. Null if no stored session can
     * wait for it: the first subscription at QoS 1 or 2 creates the topic, and replies go only to a caller that is present.
     */
    public static @Nullable TopicRow forSessions(MetadataImage image, Subject subject) {
        return subject.isInbox() ? null : of(image);
    }

    /** Creates the topic if it does not exist. */
    public CompletableFuture<TopicRow> ensure() {
        return topic.ensure();
    }

    /** The home of a subject, or else this topic. Mostly the future is complete already. */
    public CompletableFuture<TopicRow> topicOf(Subject subject) {
        return recentMetadata.prove().thenCompose(ok -> {
            Home home = node.state().image().homes().of(subject);
            return home == null ? ensure() : CompletableFuture.completedFuture(home.topic());
        });
    }
}
