package io.holdfast.protocols.nats;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.protocols.nats.headers.HeaderSupport;
import io.holdfast.protocols.nats.headers.NatsHeaders;
import io.holdfast.subject.Subject;
import java.lang.ref.WeakReference;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A message as NATS subscribers get it: the bytes before the id of the subscription, and those after it.
 *
 * <pre>
 * MSG subject sid [reply] size CR LF payload CR LF
 * HMSG subject sid [reply] headerSize size CR LF headers payload CR LF
 * </pre>
 */
record MessageFrame(byte[] head, byte[] tail) {
    private static final byte[] EMPTY = {};
    private static final byte[] NO_RESPONDERS = "NATS/1.0 503\r\n\r\n".getBytes(US_ASCII);
    /** Each thread keeps its last frame for each kind of client. It keeps a larger one only until the garbage collector takes it. */
    private static final int KEPT_BYTES_MAX = 64 << 10;

    private static final ThreadLocal<Map<HeaderSupport, Last>> LAST =
            ThreadLocal.withInitial(() -> new EnumMap<>(HeaderSupport.class));

    /** One thread gives a message to all its subscribers, one after the other. The next message often has the same subject. */
    private static final class Last {
        @Nullable
        LiveMessage message;

        @Nullable
        MessageFrame frame;

        @Nullable
        Large large;
    }

    private record Large(WeakReference<LiveMessage> message, WeakReference<MessageFrame> frame) {}

    static MessageFrame of(LiveMessage message, HeaderSupport support) {
        HeaderSupport needed = NatsHeaders.isAbsent(message.record().headers()) ? HeaderSupport.NONE : support;
        Last last = LAST.get().computeIfAbsent(needed, first -> new Last());
        LiveMessage before = last.message;
        MessageFrame known = last.frame;
        if (before == message && known != null) {
            return known;
        }
        MessageFrame large = last.large != null && last.large.message.refersTo(message) ? last.large.frame.get() : null;
        if (large != null) {
            return large;
        }
        byte[] headers = NatsHeaders.write(message.record().headers(), support);
        boolean hasSameHead = before != null
                && known != null
                && before.subject().equals(message.subject())
                && known.hasHeaders() == (headers != null);
        byte[] value = message.record().value();
        MessageFrame frame = new MessageFrame(
                hasSameHead && known != null ? known.head : head(message.subject(), headers != null),
                tail(message.replyTo(), headers, value == null ? EMPTY : value));
        if (frame.tail.length <= KEPT_BYTES_MAX) {
            last.message = message;
            last.frame = frame;
        } else {
            last.large = new Large(new WeakReference<>(message), new WeakReference<>(frame));
        }
        return frame;
    }

    private boolean hasHeaders() {
        return head[0] == 'H';
    }

    static MessageFrame noResponders(Subject replyTo) {
        return new MessageFrame(head(replyTo, true), tail(null, NO_RESPONDERS, EMPTY));
    }

    private static byte[] head(Subject subject, boolean hasHeaders) {
        return ((hasHeaders ? "HMSG " : "MSG ") + subject + " ").getBytes(UTF_8);
    }

    private static byte[] tail(@Nullable Subject replyTo, byte @Nullable [] headers, byte[] payload) {
        byte[] reply = replyTo == null ? EMPTY : replyTo.toString().getBytes(UTF_8);
        byte[] block = headers == null ? EMPTY : headers;
        int size = block.length + payload.length;
        int lineBytes = (replyTo == null ? 0 : 1 + reply.length)
                + (headers == null ? 0 : 1 + digits(block.length))
                + (1 + digits(size));
        byte[] tail = new byte[lineBytes + 2 + size + 2];
        int at = 0;
        if (replyTo != null) {
            tail[at] = ' ';
            at = put(reply, tail, at + 1);
        }
        if (headers != null) {
            at = putNumber(block.length, tail, at);
        }
        at = putCrLf(tail, putNumber(size, tail, at));
        putCrLf(tail, put(payload, tail, put(block, tail, at)));
        return tail;
    }

    private static int digits(int number) {
        int count = 1;
        for (int rest = number / 10; rest > 0; rest /= 10) {
            count++;
        }
        return count;
    }

    /** With a space before it. Returns the position after it, like the other methods that put. */
    private static int putNumber(int number, byte[] to, int at) {
        int last = at + digits(number);
        to[at] = ' ';
        for (int position = last, rest = number; position > at; position--, rest /= 10) {
            to[position] = (byte) ('0' + rest % 10);
        }
        return last + 1;
    }

    private static int put(byte[] bytes, byte[] to, int at) {
        System.arraycopy(bytes, 0, to, at, bytes.length);
        return at + bytes.length;
    }

    private static int putCrLf(byte[] to, int at) {
        to[at] = '\r';
        to[at + 1] = '\n';
        return at + 2;
    }
}
