package io.holdfast.node.subject.router;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.SubjectHomes;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.subject.live.LiveBus;
import io.holdfast.node.subject.live.LogListener;
import io.holdfast.subject.RecordSubjects;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Knows the topics whose records a live subscriber on some node wants. The answer "no" holds until a subscription or the topics change it,
 * so a write to such a topic pays one lookup. The answer "yes" is checked again every second. Any thread.
 */
final class WantedTopics implements LogListener {
    static final Duration WANTED_FOR = Duration.ofSeconds(1);

    private final Supplier<MetadataImage> images;
    private final LiveBus bus;
    private final LongSupplier nanos;
    private volatile Answers answers;

    /** The answers for one state of the topics, by the id of the topic. */
    private record Answers(MetadataImage image, SubjectHomes homes, Map<Long, Answer> byTopic) {
        Answers(MetadataImage image) {
            this(image, image.homes(), new ConcurrentHashMap<>());
        }
    }

    private record Answer(boolean isWanted, long atNanos) {}

    WantedTopics(Supplier<MetadataImage> images, LiveBus bus, LongSupplier nanos) {
        this.images = images;
        this.bus = bus;
        this.nanos = nanos;
        this.answers = new Answers(images.get());
    }

    boolean isWanted(long topicId) {
        Answers now = current();
        Answer answer = now.byTopic.get(topicId);
        if (answer == null || (answer.isWanted && nanos.getAsLong() - answer.atNanos >= WANTED_FOR.toNanos())) {
            // Inside the map's lock, so that this answer cannot replace that of a later subscription.
            answer = now.byTopic.compute(topicId, (id, old) -> new Answer(ask(now.image, id), nanos.getAsLong()));
        }
        return answer.isWanted;
    }

    private Answers current() {
        Answers known = answers;
        MetadataImage image = images.get();

        if (known.homes != image.homes()) {
            known = new Answers(image);
            answers = known;
        }
        return known;
    }

    private boolean ask(MetadataImage image, long topicId) {
        TopicRow topic = image.topic(topicId);
        if (topic == null) {
            return false;
        }
        Subject name = RecordSubjects.ofTopic(topic.getName());
        return (name != null && image.homes().of(name) != null && bus.wantsByName(name))
                || topic.getConfig().getSubjectsList().stream()
                        .anyMatch(listed -> bus.wantsListed(SubjectFilter.parse(listed)));
    }

    /** The bus knows the interest already, so answers that begin after this call see it. */
    @Override
    public void wanted(SubjectFilter filter, boolean coversNames) {
        Answers known = answers;
        if (coversNames && !filter.isExact()) {
            answers = new Answers(images.get());
            return;
        }
        for (SubjectHomes.Home home : known.homes.overlapping(filter)) {
            known.byTopic.put(home.topic().getTopicId(), new Answer(true, nanos.getAsLong()));
        }
    }
}
