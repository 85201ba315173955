package io.holdfast.cli.mirror;

import io.holdfast.cli.copy.RegistryEnd;
import io.holdfast.cli.copy.SchemaCopy;
import io.holdfast.cli.mirror.MirrorSource.Chunk;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.MirroredTopic;
import io.holdfast.client.TopicPartition;
import io.holdfast.client.WriteOutcome;
import io.holdfast.consensus.metadata.SchemaTopic;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Lets no record reach the target before its schema. A schema is registered before its records are written. So a record may pass once the
 * target has the source's registry up to an end that was read after the record. One thread calls {@link #step}, and others the rest.
 */
final class SchemaGate {
    static final String WAY_OUT = "If the records need no schemas, add --except " + SchemaTopic.NAME;

    private static final Duration CHECK_EVERY = Duration.ofMillis(50);

    private final HoldfastClient target;

    /** Null if no schemas are copied. */
    private final @Nullable HoldfastClient source;

    private final TopicChoice choice;
    private final SchemaCopy merged = new SchemaCopy();
    private @Nullable Look awaited;
    private volatile Look passed = new Look(Map.of(), RegistryEnd.NONE);
    /** Whether the source is known to have schemas that the target lacks. */
    private volatile boolean isBehind;

    /** The ends of the source's partitions, and the end that its registry had afterwards. */
    private record Look(Map<TopicPartition, Long> ends, RegistryEnd registry) {}

    SchemaGate(HoldfastClient target, MirrorSource source, TopicChoice choice) {
        this.target = target;
        this.source = choice.needsSchemas() ? source.client() : null;
        this.choice = choice;
    }

    /** Merges the source's schemas into the target's registry, unless that is a mirror. Throws if the target refuses them. */
    void step(DescribedTopics sources, DescribedTopics targets) {
        if (source == null) {
            return;
        }
        Look now = new Look(ends(sources), RegistryEnd.of(source));
        merged.follow(targets.found().values().stream()
                .filter(to -> isMirror(sources, to))
                .map(MirroredTopic::name)
                .collect(Collectors.toSet()));
        long copied = choice.mergesSchemas() ? merge(source, now.registry) : mirrored(sources, targets);
        isBehind = copied < now.registry.offset();
        if (!isBehind) {
            passed = now;
            awaited = null;
        } else if (awaited == null || awaited.registry.topicId() != now.registry.topicId()) {
            awaited = now;
        } else if (copied >= awaited.registry.offset()) { // or steady registrations would stop all records
            passed = awaited;
            awaited = now;
        }
    }

    private static Map<TopicPartition, Long> ends(DescribedTopics sources) {
        Map<TopicPartition, Long> ends = new HashMap<>();
        for (MirroredTopic topic : sources.found().values()) {
            for (int p = 0; p < topic.partitions().size(); p++) {
                ends.put(topic.status().partition(p), topic.partitions().get(p).end());
            }
        }
        return ends;
    }

    private static long mirrored(DescribedTopics sources, DescribedTopics targets) {

        MirroredTopic to = targets.found().get(SchemaTopic.NAME);
        return to != null && isMirror(sources, to) ? to.partitions().get(0).end() : 0;
    }

    private static boolean isMirror(DescribedTopics sources, MirroredTopic to) {
        MirroredTopic from = sources.found().get(to.name());
        return from != null && to.status().isReadOnly() && new Lineage(from, to).isFollowing();
    }

    private long merge(HoldfastClient from, RegistryEnd end) {
        merged.read(from, end);
        merged.mergeInto(target);
        return end.offset();
    }

    static String failure(HoldfastException e) {
        return "cannot copy the schemas: " + e.getMessage() + ". " + WAY_OUT;
    }

    boolean isBehind() {
        return isBehind;
    }

    /** Waits until the target has the schemas that the source has now, or throws. */
    void awaitCopied(Duration patience) {
        if (source == null) {
            return;
        }
        RegistryEnd needed = RegistryEnd.of(source);
        long deadline = System.nanoTime() + patience.toNanos();
        while (!passed.registry.covers(needed)) {
            if (System.nanoTime() - deadline >= 0 || Thread.currentThread().isInterrupted()) {
                throw new HoldfastException(
                        ErrorReason.UNAVAILABLE, WriteOutcome.NOT_APPLIED, "they wait for their schemas");
            }
            LockSupport.parkNanos(CHECK_EVERY.toNanos());
        }
    }

    /** Whether a read from this offset can bring records that may pass. */
    boolean isOpen(TopicPartition partition, long offset) {
        return !isBehind || offset < passedEnd(partition);
    }

    /** The parts of these chunks that may pass. The rest must be read again. */
    List<Chunk> admit(List<Chunk> chunks) {
        if (source == null
                || chunks.stream().allMatch(one -> one.batches().isEmpty() || one.next() <= passedEnd(one.partition()))
                || hasNoNewSchemas(source)) {
            return chunks;
        }
        isBehind = true;
        return chunks.stream()
                .filter(one -> one.from() < passedEnd(one.partition()))
                .map(one -> until(one, passedEnd(one.partition())))
                .toList();
    }

    /** Also asks a source that had no registry, because the first registration creates one. */
    private boolean hasNoNewSchemas(HoldfastClient from) {
        try {
            return !isBehind && passed.registry.isCurrentIn(from);
        } catch (HoldfastException e) {
            return false; // the next round asks again, and reports the failure
        }
    }

    private long passedEnd(TopicPartition partition) {
        return partition.topic().equals(SchemaTopic.NAME) ? Long.MAX_VALUE : passed.ends.getOrDefault(partition, 0L);
    }

    private static Chunk until(Chunk chunk, long end) {
        return new Chunk(
                chunk.partition(),
                chunk.from(),
                chunk.batches().stream().filter(one -> one.firstOffset() < end).toList(),
                Math.min(chunk.next(), end),
                chunk.problem());
    }
}
