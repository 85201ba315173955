package io.holdfast.cli.mirror;

import io.holdfast.cli.Output;
import io.holdfast.cli.copy.SchemaCopy;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MirrorStatus;
import io.holdfast.consensus.metadata.SchemaTopic;
import io.holdfast.consensus.metadata.SubjectHomes;
import io.holdfast.record.DeadLetterTopics;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The topics that a command concerns. */
final class TopicChoice {
    /** The stores of Kafka's brokers. */
    private static final List<String> INTERNAL = List.of("__*");

    @Parameters(
            paramLabel = "TOPIC",
            arity = "1..*",
            description = "A name, or a beginning with *. A topic comes with its dead-letter topics.")
    List<String> patterns = List.of();

    @Option(names = "--except", paramLabel = "TOPIC", description = "Leave out these topics. Can be repeated.")
    List<String> exceptions = List.of();

    private volatile boolean hasOwnRegistry;

    /** Whether what belongs to no topic is chosen too. */
    boolean isWhole() {
        return patterns.contains("*");
    }

    /** Each cluster creates this topic for the sessions of MQTT when it needs it, so a pattern leaves out one that the target has created. */
    void leaveOutOwnFallback(HoldfastClient target) {
        if (includes(SubjectHomes.FALLBACK)
                && !patterns.contains(SubjectHomes.FALLBACK)
                && target.mirrors().list().stream()
                        .anyMatch(one -> one.topic().name().equals(SubjectHomes.FALLBACK)
                                && (one.role() == MirrorStatus.Role.NONE || one.isFromBackup()))) {
            exceptions = Stream.concat(exceptions.stream(), Stream.of(SubjectHomes.FALLBACK))
                    .toList();
            Output.error(
                    "left out topic " + SubjectHomes.FALLBACK
                            + ", in which messages wait for the sessions of MQTT: the target has its own. To copy it, delete it there");
        }
    }

    /** Schemas come with any topic, unless they are left out by name. */
    boolean needsSchemas() {
        return !matches(exceptions, SchemaTopic.NAME);
    }

    /** Whether the target's registry gets the schemas that it lacks, instead of being a mirror. */
    boolean mergesSchemas() {
        return needsSchemas() && !includes(SchemaTopic.NAME);
    }

    /** A registry that takes registrations is no mirror, so a pattern leaves out its topic. It gets the schemas that it lacks instead. */
    void leaveOutOwnRegistry(List<MirrorStatus> ofTarget) {
        hasOwnRegistry = ofTarget.stream().anyMatch(one -> SchemaCopy.isRegistry(one.topic()) && !one.isReadOnly());
    }

    boolean includes(String topic) {
        return matches(patterns, topic) && !isExcluded(topic);
    }

    boolean includes(MirrorStatus status) {
        String name = status.topic().name();
        if (!status.topic().deadLetters() || patterns.contains(name)) {
            return includes(name);
        }
        // A dead-letter topic can have groups with dead letters too.
        List<String> withOrigins = new ArrayList<>();
        for (String topic = name; topic != null; topic = DeadLetterTopics.topicOf(topic)) {
            withOrigins.add(topic);
        }
        return withOrigins.stream().anyMatch(this::includes)
                && withOrigins.stream().noneMatch(topic -> matches(exceptions, topic));
    }

    /** Whether a pattern matches the topic, but it is left out for its name. */
    boolean passesOver(String topic) {
        return matches(patterns, topic) && !matches(exceptions, topic) && isExcluded(topic);
    }

    private boolean isExcluded(String topic) {
        return matches(exceptions, topic)
                || (matches(INTERNAL, topic) && !patterns.contains(topic))
                || (hasOwnRegistry && topic.equals(SchemaTopic.NAME));
    }

    /** The patterns that match none of these topics. */
    List<String> unmatched(Collection<String> topics) {
        return patterns.stream()
                .filter(pattern -> !(hasOwnRegistry && pattern.equals(SchemaTopic.NAME)))
                .filter(pattern -> topics.stream().noneMatch(topic -> matches(List.of(pattern), topic)))
                .toList();
    }

    /** @throws IllegalArgumentException if a pattern matches none of these topics */
    void checkMatched(Collection<String> topics, String cluster) {
        if (!unmatched(topics).isEmpty()) {
            throw new IllegalArgumentException("check the name: " + cluster + " has no topic "
                    + unmatched(topics).get(0));
        }
    }

    /** Like {@link #checkMatched}, it fails for a wrong name. */
    List<MirrorStatus> in(HoldfastClient cluster) {
        List<MirrorStatus> chosen =
                cluster.mirrors().list().stream().filter(this::includes).toList();
        checkMatched(chosen.stream().map(one -> one.topic().name()).toList(), "the cluster");
        return chosen;
    }

    private static boolean matches(List<String> patterns, String topic) {
        return patterns.stream()
                .anyMatch(one ->
                        one.endsWith("*") ? topic.startsWith(one.substring(0, one.length() - 1)) : topic.equals(one));
    }
}
