package io.holdfast.node.subject.router;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.SubjectHomes.Home;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.MessageLimits;
import io.holdfast.node.log.PreparedRules;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.Principal;
import io.holdfast.record.LogRecord;
import io.holdfast.subject.Subject;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decides where the messages of one session go, and remembers the decisions for its recent subjects. */
final class SubjectDestinations {
    /** A node has thousands of sessions, and a subject can take 2 KiB. */
    private static final int REMEMBERED_MAX = 32;

    private final Router router;
    private final ClusterState state;
    private final SessionAccess access;

    private final Map<Subject, Destination> remembered = new HashMap<>();
    private MetadataImage image = MetadataImage.EMPTY;
    private int period;

    /**
     * @param home null if the subject has none
     * @param limited the user, if the user has rate limits
     */
    record Destination(
            @Nullable TopicRow home, int bytesMax, @Nullable Principal limited) {
        /** Returns the size of a record. Refuses it if it is too large, or marked as prepared. */
        int check(LogRecord record) {
            PreparedRules.checkUnmarked(record);
            long bytes = record.sizeInBytes();
            MessageLimits.checkRecord(bytes, bytesMax);
            return (int) bytes;
        }
    }

    SubjectDestinations(Router router, SessionAccess access) {
        this.router = router;
        this.state = router.node.state();
        this.access = access;
    }

    /** Like {@link #decide}, but decides again only after a change of the metadata, or in a new period. One thread at a time. */
    Destination of(Subject subject) {
        if (image != state.image() || period != router.period()) {
            image = state.image();
            period = router.period();
            remembered.clear();
        }
        Destination known = remembered.get(subject);
        if (known == null) {
            known = decide(subject);
            if (remembered.size() == REMEMBERED_MAX) {
                remembered.clear();
            }
            remembered.put(subject, known);
        }
        return known;
    }

    /** The metadata of the last call of {@link #of}. */
    MetadataImage image() {
        return image;
    }

    /** Whether the metadata are still those of the last call of {@link #of}. */
    boolean areCurrent() {
        return image == state.image();
    }

    /**
     * Any thread.
     *
     * @throws Refusal if the caller lacks a permission, or the node cannot know the home yet
     */
    Destination decide(Subject subject) {
        Home home = state.image().homes().of(subject);
        if (home == null) {
            state.checkLoaded();
        }
        access.checkPublish(subject, home);
        Principal limited = access.limited(router.rates);
        return home == null ? new Destination(null, router.messageBytesMax(), limited) : in(home.topic(), limited);
    }

    /** Like {@link Destination#check}, for a record that the {@link FallbackTopic} stores. Any thread. */
    int checkForFallback(TopicRow fallback, LogRecord record) {
        return in(fallback, null).check(record);
    }

    private Destination in(TopicRow topic, @Nullable Principal limited) {
        MessageLimits limits =
                MessageLimits.of(topic.getConfig(), router.node.config().limits());
        return new Destination(topic, limits.recordBytes(), limited);
    }
}
