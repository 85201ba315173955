package io.holdfast.cli.mirror;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.TopicPartition;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** A mirror whose rounds a test starts. */
public final class SteppedMirror implements AutoCloseable {
    private final HoldfastClient target;
    private final HoldfastSource source;
    private final TopicChoice choice = new TopicChoice();
    private final MirrorRun run;
    private final SchemaGate gate;

    public SteppedMirror(HoldfastClient target, String sourceAddress, String pattern) {
        this.target = target;
        source = new HoldfastSource(HoldfastClient.connect(sourceAddress));
        choice.patterns = List.of(pattern);
        run = new MirrorRun(target, source, choice, 0, UserChoice.NONE, new Notes());
        gate = new SchemaGate(target, source, choice);
    }

    /** Returns why it has failed. */
    public String round() {
        return run.round();
    }

    /** The part of a round that concerns schemas, for {@link #admittedEnd}. */
    public void stepGate() throws IOException {
        DescribedTopics targets = DescribedTopics.ofTarget(target, choice);
        gate.step(source.describe(choice, new Notes()), targets);
    }

    /** Up to where the records of a topic could be copied now. */
    public long admittedEnd(String topic) {
        TopicPartition partition =
                source.client().mirrors().describe(topic).status().partition(0);
        return gate.admit(List.of(HoldfastSource.read(source.client(), partition, 0, 1 << 20))).stream()
                .flatMap(chunk -> chunk.batches().stream())
                .mapToLong(batch -> batch.endOffset())
                .max()
                .orElse(0);
    }

    /** How many scheduled records could be copied now. Throws if they wait. */
    public int admittedScheduled(String topic) {
        return state().scheduled(source.client().mirrors().describe(topic))
                .toList()
                .size();
    }

    /** The same for retained messages. */
    public int admittedRetained() {
        return state().retained().toList().size();
    }

    private SourceState state() {
        return new SourceState(
                target, source, choice, new Notes(), UserChoice.NONE, () -> gate.awaitCopied(Duration.ZERO));
    }

    @Override
    public void close() {
        run.close();
        source.close();
    }
}
