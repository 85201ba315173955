package io.holdfast.chaos.check;

import io.holdfast.chaos.history.Event;
import io.holdfast.chaos.history.Event.Type;
import io.holdfast.chaos.history.Rollback;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/**
 * Checks transactions that append values to several lists. {@code txn-commit} starts when the client asks to commit, and has all values of
 * the transaction. Each value is sent once, so one that no commit names belongs to an aborted transaction.
 *
 * <ul>
 *   <li>uncommitted-read: a value was read before its commit began. A cycle of transactions that read each other's values needs such a read
 *   <li>aborted-read: its commit has failed
 *   <li>lost-write: a final read lacks a transaction that was acknowledged or read; torn-transaction: it has only a part
 *   <li>duplicate; inconsistent-offset: two reads disagree about an offset; skipped: a reader has passed over a committed value
 *   <li>hanging-transaction: a final read did not reach the end of the log
 *   <li>missing-copy, duplicate-copy, phantom-copy: a consumer that copies each value in a transaction did not do so exactly once
 * </ul>
 *
 * <p>{@code txn-read} null, ok [[key, offset, v], ...] reads from the start of each key. {@code txn-copies} null, ok [v, ...] has all that
 * the copier named by "node" has written.
 */
public final class TransactionChecker extends Checker {
    private final List<Commit> commits = new ArrayList<>();
    private final Map<Long, Commit> commitsByValue = new HashMap<>();
    private final Map<Long, Commit> commitsByProcess = new HashMap<>();
    /** All that any read has returned: by key and offset, the value. */
    private final Map<Long, NavigableMap<Long, Long>> logs = new HashMap<>();

    private final Set<Long> read = new HashSet<>();
    /** The offsets that each reader has got. A reader reads a key from its start. */
    private final Map<Reader, List<Long>> offsets = new HashMap<>();
    /** The values of each node's final read. */
    private final Map<String, Set<Long>> finals = new TreeMap<>();

    private final Map<String, List<Long>> copies = new TreeMap<>();

    /** The values of the transactions that the rollback may have undone. */
    private final Set<Long> atRisk = new HashSet<>();

    private record Reader(long process, long key) {}

    private static final class Commit {
        final List<Long> values = new ArrayList<>();
        Type outcome = Type.INFO;
        /** Whether it was acknowledged or read by an operation that was not at risk. */
        boolean lasts;
    }

    @Override
    public String name() {
        return "transactions";
    }

    @Override
    public Set<String> operations() {
        return Set.of("txn-commit", "txn-read", "txn-copies");
    }

    @Override
    public void accept(Event event) {
        switch (event.f()) {
            case "txn-commit" -> commit(event);
            case "txn-read" -> read(event);
            default -> {
                if (event.type() == Type.OK) {
                    List<Long> values = copies.computeIfAbsent(String.valueOf(event.node()), by -> new ArrayList<>());
                    event.value().forEach(value -> values.add(value.asLong()));
                }
            }
        }
    }

    private void commit(Event event) {
        findings.count(event);
        if (event.type() == Type.INVOKE) {
            Commit commit = new Commit();
            event.value().forEach(value -> commit.values.add(value.asLong()));
            commit.values.forEach(value -> commitsByValue.put(value, commit));
            commits.add(commit);
            commitsByProcess.put(event.process(), commit);
        } else {
            Commit commit = commitsByProcess.remove(event.process());
            if (commit != null) {
                commit.outcome = event.outcome();
                commit.lasts |= commit.outcome == Type.OK;
            }
        }
    }

    private void read(Event event) {
        if (event.isFinal() && event.type() == Type.FAIL) {
            findings.add("hanging-transaction", "the final read of " + event.node() + " did not reach the end");
        }
        if (event.type() != Type.OK) {
            return;
        }
        Set<Long> ofNode = event.isFinal()
                ? finals.computeIfAbsent(String.valueOf(event.node()), node -> new HashSet<>())
                : new HashSet<>();
        for (JsonNode record : event.value()) {
            long key = record.get(0).asLong();
            long offset = record.get(1).asLong();
            long value = record.get(2).asLong();
            Commit commit = commitsByValue.get(value);
            if (commit == null) {
                findings.add("uncommitted-read", "value " + value + " in line " + event.index());
            } else {
                commit.lasts |= !event.isAtRisk();
            }
            Long before = logs.computeIfAbsent(key, first -> new TreeMap<>()).putIfAbsent(offset, value);
            if (before != null && before != value) {
                findings.add(
                        "inconsistent-offset",
                        "offset " + offset + " of key " + key + " has " + before + " and " + value);
            }
            if (!read.add(value) && before == null) {
                findings.add("duplicate", "value " + value + " is also at offset " + offset + " of key " + key);
            }
            offsets.computeIfAbsent(new Reader(event.process(), key), first -> new ArrayList<>())
                    .add(offset);
            ofNode.add(value);
        }
    }

    @Override
    public void rollBack(Rollback rollback) {
        commits.stream()
                .filter(commit -> !commit.lasts && commit.outcome != Type.FAIL)
                .forEach(commit -> atRisk.addAll(commit.values));
        offsets.forEach(this::checkComplete);
        if (rollback == Rollback.RESTORE) {

            offsets.clear();
            forgetReads(atRisk);
        }
    }

    private void forgetReads(Set<Long> values) {
        offsets.forEach((reader, got) -> {
            Map<Long, Long> log = logs.getOrDefault(reader.key, new TreeMap<>());
            got.removeIf(offset -> values.contains(log.get(offset)));
        });
        offsets.values().removeIf(List::isEmpty);
        logs.values().forEach(log -> log.values().removeAll(values));
        read.removeAll(values);
    }

    @Override
    public Verdict finish() {
        Set<Long> undone = new HashSet<>(atRisk);
        finals.values().forEach(undone::removeAll);
        forgetReads(undone);
        commits.forEach(this::checkWhole);
        offsets.forEach(this::checkComplete);
        copies.forEach(this::checkCopies);
        return findings.verdict(name());
    }

    private void checkWhole(Commit commit) {
        boolean wasRead = commit.values.stream().anyMatch(read::contains);
        if (commit.outcome == Type.FAIL && wasRead) {
            findings.add("aborted-read", "transaction " + commit.values);
        } else if (commit.outcome == Type.OK || wasRead) {
            finals.forEach((node, values) -> {
                if (!values.containsAll(commit.values)) {
                    boolean isTorn = commit.values.stream().anyMatch(values::contains);
                    findings.add(
                            isTorn ? "torn-transaction" : "lost-write", "transaction " + commit.values + " at " + node);
                }
            });
        }
    }

    private void checkComplete(Reader reader, List<Long> got) {
        Set<Long> due = logs.getOrDefault(reader.key, new TreeMap<>())
                .headMap(got.get(got.size() - 1), true)
                .keySet();
        if (!got.equals(List.copyOf(due))) {
            findings.add(
                    "skipped",
                    "process " + reader.process + " got " + got.size() + " of the first " + due.size()
                            + " values of key " + reader.key);
        }
    }

    private void checkCopies(String by, List<Long> values) {
        Set<Long> copied = new HashSet<>();
        for (long value : values) {
            if (!copied.add(value)) {
                findings.add("duplicate-copy", "value " + value + " by " + by);
            } else if (!read.contains(value)) {
                findings.add("phantom-copy", "value " + value + " by " + by);
            }
        }
        read.stream()
                .filter(value -> !copied.contains(value))
                .forEach(value -> findings.add("missing-copy", "value " + value + " by " + by));
    }
}
