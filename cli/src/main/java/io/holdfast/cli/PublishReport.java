package io.holdfast.cli;

import io.holdfast.client.RecordPosition;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Counts acknowledged messages by their outcome. Any thread may call it. */
final class PublishReport {
    private long live;
    private long stored;
    private long scheduled;
    private long duplicates;
    private @Nullable RecordPosition last;

    /** @param at null if the subject has no home */
    synchronized void add(@Nullable RecordPosition at) {
        if (at == null) {
            live++;
        } else if (at.duplicate()) {
            duplicates++;
        } else if (!at.scheduleId().isEmpty()) {
            scheduled++;
        } else {
            stored++;
            last = at;
        }
    }

    /** Lines to print; none if nothing was acknowledged. */
    synchronized List<String> lines(String subject) {
        List<String> lines = new ArrayList<>();
        if (last != null) {
            lines.add(messages(stored) + " stored in topic " + last.topic() + (stored == 1 ? ", at" : ", the last at")
                    + " partition " + last.partition() + ", offset " + last.offset());
        }
        if (scheduled > 0) {
            lines.add(messages(scheduled) + " scheduled");
        }
        if (duplicates > 0) {
            lines.add(messages(duplicates) + " ignored: the topic has stored the same message id before");
        }
        if (live > 0) {
            lines.add(messages(live) + " sent to the present subscribers, and not stored: no topic is the home of "
                    + subject);
        }
        return lines;
    }

    private static String messages(long count) {
        return count + (count == 1 ? " message" : " messages");
    }
}
