package io.holdfast.chaos.copies;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Iterables;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.Topic;
import io.holdfast.record.RecordHeader;
import java.util.Collection;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One step of a history. It has random numbers of its own, so the timing of one step does not change the choices of the later ones. */
final class Step {
    private final Site source;
    private final int number;
    private final SplittableRandom random;

    /** Ends a step that has nothing to work on. */
    static final class NoChoice extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    Step(Site source, int number, SplittableRandom random) {
        this.source = source;
        this.number = number;
        this.random = random;
    }

    Site source() {
        return source;
    }

    HoldfastClient client() {
        return source.client();
    }

    /** Prints what the step is about to do. */
    void say(Object... words) {
        System.out.println(
                "step " + number + ": " + Stream.of(words).map(String::valueOf).collect(Collectors.joining(" ")));
    }

    /** No other step gives the same result. */
    String unique(String prefix) {
        return prefix + number;
    }

    int below(int bound) {
        return random.nextInt(bound);
    }

    boolean oneIn(int cases) {
        return below(cases) == 0;
    }

    <T> T pick(Collection<T> choices) {
        if (choices.isEmpty()) {
            throw new NoChoice();
        }
        return Iterables.get(choices, below(choices.size()));
    }

    /** A topic or stream that all parts may use. */
    Topic topic() {
        return topic(topic -> true);
    }

    Topic topic(Predicate<Topic> isSuitable) {
        return pick(source.commonTopics().stream().filter(isSuitable).toList());
    }

    /** Few keys and subjects, so that records replace each other. Each value is unique, if the index is. */
    ProducerRecord record(Topic topic, int index) {
        byte[] value = (unique("v") + "." + index + "-".repeat(below(200))).getBytes(UTF_8);
        boolean isTombstone = topic.config().compaction() != null && oneIn(5);
        ProducerRecord record = new ProducerRecord(
                topic.name(),
                null,
                ("key" + below(6)).getBytes(UTF_8),
                isTombstone ? null : value,
                oneIn(3) ? List.of(new RecordHeader("origin", unique("step").getBytes(UTF_8))) : List.of(),
                EventTimePart.FIRST_MS + below(EventTimePart.SPAN_MS));
        return topic.config().subjects().isEmpty() ? record : record.withSubject(topic.name() + "." + below(3));
    }
}
