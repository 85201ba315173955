package io.holdfast.node.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.proposal.BatchAppend;
import io.holdfast.consensus.schedule.PreparedRecord;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.LogRecord;
import io.holdfast.record.WallClock;

/** What a record must be like to be prepared. Each check throws a {@link Refusal}. Any thread. */
public final class PreparedRules {
    private static final int NAME_BYTES_MAX = 255;

    private PreparedRules() {}

    public static void checkGroup(String group) {
        checkName("name a producer group", group);
    }

    /** For a client's record that is not prepared. With the mark, its sender would expect it to wait for a decision. */
    public static void checkUnmarked(LogRecord record) {
        if (PreparedRecord.isMarked(record)) {
            throw Refusal.invalid(
                    "publish to a topic with prepared_by instead of the header " + HeaderNames.PREPARED_BY);
        }
    }

    static PreparedRecord check(LogRecord marked) {
        PreparedRecord record = new PreparedRecord(marked);
        checkGroup(record.group());
        checkName("give a prepared record a message id", record.messageId());
        if (marked.headers().stream().anyMatch(header -> header.name().equals(HeaderNames.DELIVER_AT_MS))) {
            throw Refusal.invalid("remove the due time: a prepared record is appended at its commit");
        }
        return record;
    }

    private static void checkName(String advice, String name) {
        if (name.isEmpty() || name.getBytes(UTF_8).length > NAME_BYTES_MAX) {
            throw Refusal.invalid(advice + " of 1 to " + NAME_BYTES_MAX + " bytes");
        }
    }

    /** Whether the partition must not take the record for a repeat: see {@link HeaderNames#ID_VARIANT}. */
    static boolean isNew(LogRecord record) {
        return PreparedRecord.isMarked(record) && record.header(HeaderNames.ID_VARIANT) != null;
    }

    /** A record of a scheduled batch as the leader stores it. */
    static LogRecord accept(LogRecord record, BatchAppend.Terms terms) {
        if (!PreparedRecord.isMarked(record)) {
            return record;
        }
        if (terms.transaction() != null) {
            throw Refusal.invalid("prepare the record outside the transaction");
        }
        return check(record).stamped(WallClock.millis());
    }
}
