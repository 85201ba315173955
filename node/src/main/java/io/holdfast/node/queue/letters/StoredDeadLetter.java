package io.holdfast.node.queue.letters;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import io.holdfast.record.HeaderNames;
import io.holdfast.v1.DeadLetter;
import io.holdfast.v1.Header;
import io.holdfast.v1.StoredRecord;
import java.text.ParseException;
import org.jspecify.annotations.Nullable;

/** A record of a dead-letter topic. Any producer can write to that topic, so each header can be absent or invalid. */
public record StoredDeadLetter(StoredRecord stored) {
    /** More than a node writes. */
    private static final int REASON_BYTES_MAX = 800;

    String reason() {
        ByteString reason = header("reason");
        return reason == null ? "" : text(reason, REASON_BYTES_MAX);
    }

    /** The start of the value, as text. */
    String value(int bytesMax) {
        return text(stored.getRecord().getValue(), bytesMax);
    }

    private static String text(ByteString bytes, int bytesMax) {
        return bytes.substring(0, Math.min(bytes.size(), bytesMax)).toStringUtf8();
    }

    /** The time of the last failure; the time of the append if the letter has none. */
    Timestamp lastFailure() {
        try {
            return Timestamps.parse(headerText("last-failure"));
        } catch (ParseException e) {
            return stored.getAppendTime();
        }
    }

    /** What identifies the letter for a redrive; null if no queue group has written it. */
    public @Nullable DeadLetter place() {
        try {
            DeadLetter place = DeadLetter.newBuilder()
                    .setPartition(Integer.parseInt(headerText("partition")))
                    .setOffset(Long.parseLong(headerText("offset")))
                    .setNumber(Long.parseLong(headerText("number")))
                    .setLetterOffset(stored.getOffset())
                    .build();
            return place.getPartition() < 0 || place.getOffset() < 0 || place.getNumber() < 0 ? null : place;
        } catch (NumberFormatException e) {
            return null;
        }
    }

    boolean isOf(String topic, String group) {
        return headerText("topic").equals(topic) && headerText("group").equals(group);
    }

    /** Whether a copy of the record can be made from the letter. If not, a header says why. */
    public boolean hasContent() {
        return header("content") == null;
    }

    private String headerText(String name) {
        ByteString value = header(name);
        return value == null ? "" : value.toStringUtf8();
    }

    private @Nullable ByteString header(String name) {
        String whole = HeaderNames.DEAD_LETTER_PREFIX + name;
        for (Header header : stored.getRecord().getHeadersList()) {
            if (header.getName().equals(whole)) {
                return header.getValue();
            }
        }
        return null;
    }
}
