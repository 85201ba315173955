package io.holdfast.protocols.queues.channel;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;
import io.holdfast.node.message.BrokerSession.Published;

/** The metrics of the messages that pass the AMQP exchanges of a node. */
public final class BrokerMetrics {
    final Counter commits;
    final Counter failedCommits;
    final Counter deadLetters;
    /** Dead letters that no queue has taken. */
    final Counter unroutedDeadLetters;

    private final Counter fromSubjects;
    private final Counter lostFromSubjects;

    private final Counter stored;
    private final Counter unrouted;
    private final Counter notStored;

    BrokerMetrics(MetricRegistry registry) {
        stored = registry.counter("holdfast.broker.stored");
        unrouted = registry.counter("holdfast.broker.unrouted");
        notStored = registry.counter("holdfast.broker.not.stored");
        commits = registry.counter("holdfast.broker.commits");
        failedCommits = registry.counter("holdfast.broker.commits.failed");
        deadLetters = registry.counter("holdfast.broker.dead.letters");
        unroutedDeadLetters = registry.counter("holdfast.broker.dead.letters.unrouted");
        fromSubjects = registry.counter("holdfast.broker.from.subjects");
        lostFromSubjects = registry.counter("holdfast.broker.from.subjects.lost");
    }

    /** Counts a message of a subject that was due for bound queues. */
    public void fromSubject(PublishOutcome outcome) {
        if (outcome != PublishOutcome.GONE) {
            (outcome == PublishOutcome.STORED ? fromSubjects : lostFromSubjects).inc();
        }
    }

    /** Counts a message of a client. */
    Published published(PublishOutcome outcome) {
        Counter counter = switch (outcome.published) {
            case STORED -> stored;
            case UNROUTED -> unrouted;
            case REJECTED, NOT_STORED -> notStored;
        };
        counter.inc();
        return outcome.published;
    }
}
