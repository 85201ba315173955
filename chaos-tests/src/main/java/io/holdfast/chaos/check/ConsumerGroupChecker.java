package io.holdfast.chaos.check;

import io.holdfast.chaos.history.Event;
import io.holdfast.chaos.history.Event.Type;
import io.holdfast.chaos.history.Rollback;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/**
 * Checks a consumer group. {@code publish} v, ok [partition, offset]; {@code take} null, ok [[partition, epoch, first, last], ...]: the
 * offsets that a member got, and the epoch of its ownership, which rises with each owner; {@code commit} [partition, epoch, offset]: the
 * next offset to process.
 *
 * <ul>
 *   <li>unread: a record was acknowledged, and no member got it
 *   <li>two-owners: an owner got records for a request that it sent after a later owner had got some
 *   <li>skipped: an owner skips records that no member got before, or its own next records
 *   <li>late-commit: a commit succeeded that an owner sent after a later owner had got records
 *   <li>read-again: an owner starts before the offset that an earlier owner had committed
 * </ul>
 */
public final class ConsumerGroupChecker extends Checker {
    /** A longer step over offsets without an acknowledged record is a jump of the log. */
    private static final long STEP_MAX = 1_000_000;

    private final Map<Long, Long> invoked = new HashMap<>();
    private final Map<Long, Partition> partitions = new TreeMap<>();

    private record Take(long first, long last, long invoked, long completed) {}

    private record Commit(long offset, long invoked, boolean isAtRisk) {}

    private static final class Partition {
        final List<Long> published = new ArrayList<>();
        final NavigableMap<Long, List<Take>> takes = new TreeMap<>();
        final NavigableMap<Long, List<Commit>> commits = new TreeMap<>();
        long takenBeforeRollback;
        long committedBeforeRollback;

        boolean jumps(long from, long to) {
            return to - from > STEP_MAX && published.stream().noneMatch(offset -> offset >= from && offset < to);
        }

        NavigableSet<Long> epochs() {
            NavigableSet<Long> all = new TreeSet<>(takes.keySet());
            all.addAll(commits.keySet());
            return all;
        }
    }

    @Override
    public String name() {
        return "stream";
    }

    @Override
    public Set<String> operations() {
        return Set.of("publish", "take", "commit");
    }

    @Override
    public void accept(Event event) {
        findings.count(event);
        if (event.type() == Type.INVOKE) {
            invoked.put(event.process(), event.time());
            return;
        }
        Long asked = invoked.remove(event.process());
        if (event.type() != Type.OK || asked == null) {
            return;
        }
        switch (event.f()) {
            case "publish" -> {
                if (!event.isAtRisk()) {
                    partition(event.value()).published.add(event.value().get(1).asLong());
                }
            }
            case "commit" ->
                partition(event.value())
                        .commits
                        .computeIfAbsent(event.value().get(1).asLong(), e -> new ArrayList<>())
                        .add(new Commit(event.value().get(2).asLong(), asked, event.isAtRisk()));
            default ->
                event.value()
                        .forEach(one -> partition(one)
                                .takes
                                .computeIfAbsent(one.get(1).asLong(), e -> new ArrayList<>())
                                .add(new Take(one.get(2).asLong(), one.get(3).asLong(), asked, event.time())));
        }
    }

    private Partition partition(JsonNode value) {
        return partitions.computeIfAbsent(value.get(0).asLong(), p -> new Partition());
    }

    /** Epochs may start again, so the owners before and after it are judged apart. */
    @Override
    public void rollBack(Rollback rollback) {
        partitions.forEach((number, partition) -> {
            partition.takenBeforeRollback = checkOwners("partition " + number, partition);
            partition.committedBeforeRollback = partition.commits.values().stream()
                    .flatMap(List::stream)
                    .filter(commit -> !commit.isAtRisk)
                    .mapToLong(Commit::offset)
                    .max()
                    .orElse(0);
            partition.takes.clear();
            partition.commits.clear();
        });
    }

    @Override
    public Verdict finish() {
        partitions.forEach((number, partition) -> {
            String name = "partition " + number;
            long end = checkOwners(name, partition);
            partition.published.stream()
                    .filter(offset -> offset >= end)
                    .forEach(offset -> findings.add("unread", name + ": offset " + offset + ", given up to " + end));
        });
        return findings.verdict(name());
    }

    /** @return the first offset that no member got */
    private long checkOwners(String name, Partition partition) {
        findStale(name, partition);
        findReadAgain(name, partition);
        return findSkipped(name, partition);
    }

    /** Records or commits of an owner after there was a later one. */
    private void findStale(String name, Partition partition) {
        long laterGotAt = Long.MAX_VALUE;
        for (long epoch : partition.epochs().descendingSet()) {
            long later = laterGotAt;
            for (Commit commit : partition.commits.getOrDefault(epoch, List.of())) {
                if (commit.invoked > later) {
                    findings.add("late-commit", name + ": " + commit.offset + " by owner " + epoch);
                }
            }
            for (Take take : partition.takes.getOrDefault(epoch, List.of())) {
                if (take.invoked > later) {
                    findings.add("two-owners", name + ": offset " + take.first + " to owner " + epoch);
                }
                laterGotAt = Math.min(laterGotAt, take.completed);
            }
        }
    }

    /** @return the first offset that no member got */
    private long findSkipped(String name, Partition partition) {
        long end = partition.takenBeforeRollback;
        for (Map.Entry<Long, List<Take>> owner : partition.takes.entrySet()) {
            long next = end;
            for (Take take : owner.getValue()) {
                if (take.first > next && !partition.jumps(next, take.first)) {
                    findings.add(
                            "skipped",
                            name + ": owner " + owner.getKey() + " got " + take.first + ", and " + next
                                    + " was to come");
                }
                next = take.last + 1;
                end = Math.max(end, next);
            }
        }
        return end;
    }

    private void findReadAgain(String name, Partition partition) {
        long committed = partition.committedBeforeRollback;
        for (long epoch : partition.epochs()) {
            for (Take take : partition.takes.getOrDefault(epoch, List.of())) {
                if (take.first < committed) {
                    findings.add(
                            "read-again",
                            name + ": owner " + epoch + " got " + take.first + ", and " + committed
                                    + " was committed before");
                }
            }
            for (Commit commit : partition.commits.getOrDefault(epoch, List.of())) {
                committed = Math.max(committed, commit.offset);
            }
        }
    }
}
