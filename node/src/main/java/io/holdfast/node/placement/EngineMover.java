package io.holdfast.node.placement;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.BeginHandOversCommand;
import io.holdfast.internal.v1.EndHandOverCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.internal.v1.PartitionName;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.placement.EngineProgress.Remaining;
import io.holdfast.node.placement.EngineProgress.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which partitions change their engine next, and cancels hand-overs that cannot succeed, so that their partitions accept writes
 * again. It is active only on the node that leads the metadata group. Only its attempts are in memory; a new leader cancels the hand-overs
 * that it finds, and begins them again. One thread.
 */
public final class EngineMover {
    /** Most hand-overs at a time. */
    static final int MOVING_MAX = 8;
    /** A hand-over is cancelled after this time. */
    static final Duration PATIENCE = Duration.ofSeconds(10);
    /** Time between the starts of two attempts for a partition. It doubles with each attempt, five times. */
    static final Duration AGAIN_AFTER = Duration.ofSeconds(2);

    private static final int DOUBLINGS_MAX = 5;
    private static final Logger LOG = LoggerFactory.getLogger(EngineMover.class);

    private final ClusterState state;
    private final BooleanSupplier leadsMetadata;
    private final BiFunction<MetadataCommand, Duration, CompletableFuture<?>> metadata;
    private final LongSupplier nanoClock;
    private final Map<GroupId, Attempt> attempts = new HashMap<>();
    private long targetSinceMs;
    /** The version of the metadata in which all partitions were on the target. */
    private long doneVersion;

    private CompletableFuture<?> submitted = CompletableFuture.completedFuture(null);

    /** @param number of this attempt for its partition, from 1 */
    private record Attempt(int number, long beganNanos) {}

    /**
     * @param metadata submits a command, and completes when this node's metadata show its effect
     * @param nanoClock like {@link System#nanoTime}
     */
    public EngineMover(
            ClusterState state,
            BooleanSupplier leadsMetadata,
            BiFunction<MetadataCommand, Duration, CompletableFuture<?>> metadata,
            LongSupplier nanoClock) {
        this.state = state;
        this.leadsMetadata = leadsMetadata;
        this.metadata = metadata;
        this.nanoClock = nanoClock;
    }

    /** Takes the next step if this node leads the metadata group. */
    void step() {
        if (!submitted.isDone()) {
            return;
        }
        MetadataImage image = state.image();
        PartitionEngine target = image.engines().target();
        if (!leadsMetadata.getAsBoolean() || image.engines().sinceMs() != targetSinceMs) {
            attempts.clear();
            targetSinceMs = image.engines().sinceMs();
        }
        if (target == null || image.version() == doneVersion || !leadsMetadata.getAsBoolean()) {
            return;
        }
        List<Remaining> remaining = EngineProgress.of(state, image, target).remaining();
        if (remaining.isEmpty()) {
            doneVersion = image.version();
            attempts.clear();
        }
        List<CompletableFuture<?>> commands = new ArrayList<>();
        int moving = 0;
        for (Remaining partition : remaining) {
            PartitionAssignment assignment = image.partition(partition.group());
            if (assignment != null && assignment.getHandOver() != 0) {
                moving++;
                if (isHopeless(partition)) {
                    commands.add(submit(end(partition.group(), assignment.getHandOver(), false)));
                }
            }
        }
        List<GroupId> next = next(remaining, Math.max(0, MOVING_MAX - moving));
        if (!next.isEmpty()) {
            commands.add(begin(target, next));
        }
        submitted = CompletableFuture.allOf(commands.toArray(CompletableFuture[]::new));
    }

    private boolean isHopeless(Remaining partition) {
        Attempt attempt = attempts.get(partition.group());
        return partition.step() != Step.MOVING
                || attempt == null
                || nanoClock.getAsLong() - attempt.beganNanos > PATIENCE.toNanos();
    }

    /** Partitions that have failed come last, so that they do not hold up the others. */
    private List<GroupId> next(List<Remaining> remaining, int room) {
        return remaining.stream()
                .filter(partition -> partition.step() == Step.QUEUED)
                .map(Remaining::group)
                .filter(this::isDue)
                .sorted(Comparator.comparingInt(this::attemptsOf))
                .limit(room)
                .toList();
    }

    private boolean isDue(GroupId group) {
        Attempt last = attempts.get(group);
        return last == null
                || nanoClock.getAsLong() - last.beganNanos
                        >= AGAIN_AFTER.toNanos() << Math.min(last.number - 1, DOUBLINGS_MAX);
    }

    private int attemptsOf(GroupId group) {
        Attempt last = attempts.get(group);
        return last == null ? 0 : last.number;
    }

    private CompletableFuture<?> begin(PartitionEngine target, List<GroupId> groups) {
        BeginHandOversCommand.Builder command =
                BeginHandOversCommand.newBuilder().setTarget(target);
        for (GroupId group : groups) {
            attempts.put(group, new Attempt(attemptsOf(group) + 1, nanoClock.getAsLong()));
            command.addPartitions(name(group));
        }
        return submit(MetadataCommand.newBuilder().setBeginHandOvers(command).build());
    }

    private CompletableFuture<?> submit(MetadataCommand command) {
        return metadata.apply(command, PATIENCE).whenComplete((reply, failure) -> {
            if (failure != null) {
                LOG.info("{} is delayed: {}", command.getCommandCase(), failure.getMessage());
            }
        });
    }

    /** The command that decides a hand-over. */
    static MetadataCommand end(GroupId group, long handOver, boolean isSealed) {
        return MetadataCommand.newBuilder()
                .setEndHandOver(EndHandOverCommand.newBuilder()
                        .setPartition(name(group))
                        .setHandOver(handOver)
                        .setIsSealed(isSealed))
                .build();
    }

    private static PartitionName name(GroupId group) {
        return PartitionName.newBuilder()
                .setTopicId(group.topicId())
                .setPartition(group.partition())
                .build();
    }
}
