package io.holdfast.node.monitor;

import io.holdfast.node.request.Headers;
import io.holdfast.v1.BacklogSample;
import io.holdfast.v1.GroupBacklog;
import io.holdfast.v1.GroupKind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The backlogs of queue groups in the last hour, in the partitions that this node has led. Only in memory. Thread-safe. */
final class BacklogHistory {
    static final int GROUPS_MAX = 1_000;
    /** All nodes round their times to it, so that their samples can be added. */
    static final long STEP_MS = 30_000;

    private static final int STEPS = 120;
    private static final int VALUES = 7;

    /** By topic and group. A ring has the values of each step, of which the first is 0 if there are none. */
    private final Map<List<String>, float[]> rings = new HashMap<>();

    private long lastStep;

    /** Keeps the first backlogs of each step. */
    synchronized void add(long nowMs, Supplier<List<GroupBacklog>> backlogs) {
        long step = nowMs / STEP_MS;
        if (step == lastStep) {
            return;
        }
        for (long past = step < lastStep ? step - STEPS : Math.max(lastStep, step - STEPS); past < step; past++) {
            int at = position(past + 1);
            rings.values().forEach(ring -> ring[at] = 0);
        }
        lastStep = step;
        Map<List<String>, GroupBacklog> kept = backlogs.get().stream()
                .filter(one -> one.getKind() == GroupKind.GROUP_KIND_QUEUE)
                .sorted(Comparator.<GroupBacklog, Boolean>comparing(
                                one -> one.getRecords() == 0 && one.getFinishedPerSecond() == 0)
                        .thenComparing(one -> !rings.containsKey(key(one))))
                .limit(GROUPS_MAX)
                .collect(Collectors.toMap(BacklogHistory::key, one -> one));
        kept.forEach((key, one) -> {
            float[] values = {
                one.getPartitions(),
                one.getRecords(),
                one.getLeased(),
                one.getWaiting(),
                one.getParked(),
                one.hasProducedPerSecond() ? (float) one.getProducedPerSecond() : Float.NaN,
                (float) one.getFinishedPerSecond()
            };
            System.arraycopy(
                    values, 0, rings.computeIfAbsent(key, absent -> new float[STEPS * VALUES]), position(step), VALUES);
        });
        if (rings.size() > GROUPS_MAX) {
            rings.keySet().retainAll(kept.keySet());
        }
    }

    private static List<String> key(GroupBacklog backlog) {
        return List.of(backlog.getTopic(), backlog.getGroup());
    }

    private static int position(long step) {
        return Math.floorMod(step, STEPS) * VALUES;
    }

    synchronized List<BacklogSample> of(String topic, String group) {
        float[] ring = rings.get(List.of(topic, group));
        List<BacklogSample> samples = new ArrayList<>();
        for (long step = lastStep - STEPS + 1; ring != null && step <= lastStep; step++) {
            int at = position(step);
            if (ring[at] > 0) {
                GroupBacklog.Builder backlog = GroupBacklog.newBuilder()
                        .setPartitions((int) ring[at])
                        .setRecords((long) ring[at + 1])
                        .setLeased((long) ring[at + 2])
                        .setWaiting((long) ring[at + 3])
                        .setParked((long) ring[at + 4]);
                if (!Float.isNaN(ring[at + 5])) {
                    backlog.setProducedPerSecond(ring[at + 5]).setFinishedPerSecond(ring[at + 6]);
                }
                samples.add(BacklogSample.newBuilder()
                        .setTime(Headers.timestamp(step * STEP_MS))
                        .setBacklog(backlog)
                        .build());
            }
        }
        return samples;
    }

    /** Adds the samples of all nodes, and keeps the sums that have each partition once. */
    static List<BacklogSample> sums(Stream<BacklogSample> samples, int partitions) {
        Map<Long, BacklogSample> sums = new TreeMap<>();
        samples.forEach(sample -> sums.merge(
                sample.getTime().getSeconds(),
                sample,
                (one, other) -> one.toBuilder()
                        .setBacklog(BacklogPages.sum(one.getBacklog(), other.getBacklog()))
                        .build()));
        return sums.values().stream()
                .filter(sum -> sum.getBacklog().getPartitions() == partitions)
                .toList();
    }
}
