package io.holdfast.node.gateway.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;

/** Server-sent events that are written together. A record is written into it without further copies. One thread at a time. */
final class EventBatch {
    private ByteString.Output bytes = ByteString.newOutput();

    void append(String events) {
        byte[] text = events.getBytes(UTF_8);
        bytes.write(text, 0, text.length);
    }

    /** As {@link Event#of}. */
    void append(String id, MessageJson json, Message data) {
        append(Event.start(id));
        json.writeTo(bytes, data);
        append(Event.END);
    }

    int size() {
        return bytes.size();
    }

    /** Empties the batch. */
    ByteString take() {
        ByteString all = bytes.toByteString();
        bytes = ByteString.newOutput();
        return all;
    }
}
