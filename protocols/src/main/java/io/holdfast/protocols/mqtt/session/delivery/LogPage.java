package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.node.subject.live.LiveMessage;
import java.util.ArrayList;
import java.util.List;

/**
 * The messages for one MQTT session in a part of a partition.
 *
 * @param nextOffset where the part ends
 * @param endOffset where the partition ends
 */
record LogPage(List<LoggedMessage> messages, long nextOffset, long endOffset) {
    /** A page ends with the message that reaches one of its limits. */
    record Limit(int messages, int bytes) {}

    List<LiveMessage> contents() {
        return messages.stream().map(LoggedMessage::message).toList();
    }

    /** Its first messages, with other instances of their contents. */
    LogPage shortened(List<LiveMessage> contents) {
        List<LoggedMessage> first = new ArrayList<>(contents.size());
        for (LiveMessage content : contents) {
            LoggedMessage one = messages.get(first.size());
            first.add(new LoggedMessage(content, one.topicId(), one.partition(), one.offset(), one.appendMs()));
        }
        return new LogPage(
                first,
                first.size() == messages.size()
                        ? nextOffset
                        : messages.get(first.size()).offset(),
                endOffset);
    }
}
