package io.holdfast.consensus.schedule;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Chooses the prepared records of a partition about which its leader asks next. One cursor follows new records at a distance of 6 s. A
 * second one passes over all older records every 30 s. Each moves by one page per step, so many old records do not delay new ones.
 *
 * <p>Nothing is stored, and no memory is kept per record. A new leader begins its first pass after 6 s. One thread at a time.
 */
public final class PreparedQuestions {
    private static final long FIRST_AFTER_MS = 6_000;
    private static final long AGAIN_AFTER_MS = 30_000;
    private static final int PAGE_RECORDS = 250;
    private static final long PAGE_BYTES = 256 << 10;

    private final SchedulePartition partition;
    /** Records from this number on wait for their first question. */
    private long newFrom;

    private long passFrom;
    private long passUntil;
    private long nextPassMs;
    /** The groups whose watchers have taken a question of this pass. */
    private final Set<String> served = new HashSet<>();
    /** By group, where its watchers had no more room. The next pass begins there, or slow ones would always get the same records. */
    private Map<String, Long> stoppedAt = new HashMap<>();

    private Map<String, Long> resumeAt = Map.of();

    public record Question(SchedulePosition position, PreparedRecord record) {}

    public PreparedQuestions(SchedulePartition partition, long nowMs) {
        this.partition = partition;
        newFrom = partition.ask(ScheduleTable::nextNumber);
        nextPassMs = nowMs + FIRST_AFTER_MS;
    }

    /** At most two pages. Call {@link #offered} for each question, in order, before the next step. */
    public List<Question> step(long nowMs) {
        List<Question> questions = new ArrayList<>();
        boolean hasClockGoneBack = nextPassMs - nowMs > AGAIN_AFTER_MS;
        if (passFrom >= passUntil && (nowMs >= nextPassMs || hasClockGoneBack)) {
            beginPass(nowMs);
        }
        if (passFrom < passUntil) {
            passFrom = read(passFrom, one -> one.position.number() < passUntil, questions);
            questions.removeIf(one -> one.position.number() < resumeAt.getOrDefault(one.record.group(), 0L));
        }
        newFrom = read(newFrom, one -> Math.abs(nowMs - one.record.preparedMs()) >= FIRST_AFTER_MS, questions);
        return questions;
    }

    private void beginPass(long nowMs) {
        passFrom = 0;
        passUntil = newFrom;
        nextPassMs = nowMs + AGAIN_AFTER_MS;
        resumeAt = stoppedAt;
        stoppedAt = new HashMap<>();
        served.clear();
    }

    /** Adds the records of one page up to the first that is not due. Returns the number at which to continue. */
    private long read(long from, Predicate<Question> isDue, List<Question> questions) {
        long next = partition.ask(ScheduleTable::nextNumber);
        for (ScheduledRecord row : partition.ask(table -> table.prepared(from, PAGE_RECORDS, PAGE_BYTES))) {
            Question question = new Question(row.position(), PreparedRecord.of(row.row()));
            if (!isDue.test(question)) {
                return row.position().number();
            }
            questions.add(question);
            next = row.position().number() + 1;
        }
        return next;
    }

    /** @param isTaken whether a watcher got the question */
    public void offered(Question question, boolean isTaken) {
        if (question.position.number() >= passUntil) {
            return;
        }
        String group = question.record.group();
        if (isTaken) {
            served.add(group);
        } else if (served.contains(group) || resumeAt.containsKey(group)) {
            stoppedAt.putIfAbsent(group, question.position.number());
        }
    }
}
