package io.holdfast.node.health;

import com.google.common.util.concurrent.Uninterruptibles;
import io.holdfast.consensus.AwakeClock;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Participation;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.internal.v1.DiskReport;
import io.holdfast.node.health.DiskVerdict.Delay;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.storage.log.DiskCalls;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the disks of this node, reports the {@link DiskVerdict}, and adapts the replicas to the disks of all nodes. One thread probes,
 * and can hang. The other one judges, and waits neither for the disk nor for a lock whose holder might.
 */
public final class DiskWatch implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskWatch.class);
    private static final long PROBE_MS = 1_000;
    private static final long JUDGE_MS = 250;
    /** A good disk can need seconds for a large file. So other flushes than those of the probe count only after this time. */
    private static final long OTHER_FLUSH_MS = 5_000;

    private final Path data;
    private final ClusterState state;
    private final Groups groups;
    private final Consumer<String> onSickness;
    /** One for each file system. The first is that of the data directory. */
    private final List<DiskProbe> probes = new ArrayList<>();

    private final DiskVerdict verdict = new DiskVerdict();
    private final AwakeClock clock = new AwakeClock();
    private final ScheduledExecutorService prober = thread("disk-probe");
    private final ScheduledExecutorService judge = thread("disk-watch");

    private Set<GroupId> aside = Set.of();
    private boolean wasTroubled;

    /**
     * @param checkFlushes brings the {@link DiskCalls} of Ratis' threads up to date; may block
     * @param setGraceMs gets the longest grace of a group
     * @param onStandAside gets each group that this node begins to leave to the others; must not block
     */
    public record Groups(
            ReplicatedGroup metadata, Runnable checkFlushes, LongConsumer setGraceMs, Consumer<GroupId> onStandAside) {}

    /**
     * @param folders of the data directory; each may be a mount point
     * @param onSickness gets the reason why the node is sick, or an empty one
     */
    public DiskWatch(Path data, List<String> folders, ClusterState state, Groups groups, Consumer<String> onSickness)
            throws IOException {
        this.data = data;
        this.state = state;
        this.groups = groups;
        this.onSickness = onSickness;
        FileSystemFolder.of(data, folders).forEach(one -> probes.add(new DiskProbe(one.path())));
        clock.startAt(0, System.nanoTime());
        probes.forEach(probe -> prober.scheduleWithFixedDelay(probe::run, 0, PROBE_MS, TimeUnit.MILLISECONDS));
        prober.scheduleWithFixedDelay(groups.checkFlushes, 0, PROBE_MS, TimeUnit.MILLISECONDS);
        judge.scheduleWithFixedDelay(this::round, 0, JUDGE_MS, TimeUnit.MILLISECONDS);
    }

    private static ScheduledExecutorService thread(String name) {
        return Executors.newSingleThreadScheduledExecutor(ThreadPools.daemons(name));
    }

    private void round() {
        try {
            DiskReport before = state.disks().of(state.nodeId());
            Delay delay = delay();
            DiskReport report = verdict.next(
                    clock.now(System.nanoTime()), delay, state.disks().isOutpaced(delay.ms()));
            log(before, report);
            state.disks().reported(state.nodeId(), report);
            boolean isTroubled = report.getIsSick() || state.disks().hasSlowDisk();
            if (isTroubled || wasTroubled) {
                onSickness.accept(report.getIsSick() ? report.getTrouble() : "");
                wasTroubled = adaptGroups() || isTroubled;
            }
        } catch (RuntimeException e) {
            LOG.warn("the examination of the disk failed and will be repeated", e);
        }
    }

    /** Returns whether any group is left with a grace, or without this node. */
    private boolean adaptGroups() {
        List<ReplicatedGroup> all = new ArrayList<>(List.of(groups.metadata));
        state.replicas().values().forEach(replica -> all.add(replica.group()));
        Set<GroupId> before = aside;
        aside = new HashSet<>();
        long longest = 0;
        for (ReplicatedGroup group : all) {
            GroupId id = group.group();
            long graceMs = state.disks().graceMs(id);
            Participation participation = state.disks().participation(id);
            group.setGraceMs(graceMs);
            group.setParticipation(participation);
            longest = Math.max(longest, graceMs);
            if (participation != Participation.FULL && aside.add(id) && !before.contains(id)) {
                groups.onStandAside.accept(id);
            }
        }
        groups.setGraceMs.accept(longest);
        return longest > 0 || !aside.isEmpty();
    }

    private Delay delay() {
        Stream<Delay> other = DiskCalls.oldestIn(data).stream()
                .map(call -> new Delay(diskOf(call.path()), 0, DiskProbe.msSince(call.beganNanos())))
                .filter(delay -> delay.ms() >= OTHER_FLUSH_MS);
        return Stream.concat(probes.stream().map(DiskProbe::delay), other)
                .max(Comparator.comparingLong(Delay::ms))
                .orElseThrow();
    }

    private Path diskOf(Path file) {
        return probes.stream().map(DiskProbe::folder).filter(file::startsWith).reduce(data, (outer, inner) -> inner);
    }

    private static void log(DiskReport before, DiskReport now) {
        if (now.getIsSick() && !before.getIsSick()) {
            LOG.warn("{}. This node gives up its leaderships", now.getTrouble());
        } else if (now.getTrouble().isEmpty() != before.getTrouble().isEmpty()) {
            LOG.warn("{}", now.getTrouble().isEmpty() ? "the disk works again" : now.getTrouble());
        }
    }

    /** Does not wait for a probe that hangs. */
    @Override
    public void close() {
        judge.shutdown();
        probes.forEach(probe -> prober.execute(probe::close));
        prober.shutdown();
        if (!Uninterruptibles.awaitTerminationUninterruptibly(judge, PROBE_MS, TimeUnit.MILLISECONDS)
                || !Uninterruptibles.awaitTerminationUninterruptibly(prober, PROBE_MS, TimeUnit.MILLISECONDS)) {
            LOG.info("a probe of the disk has not ended; the node stops without it");
        }
    }
}
