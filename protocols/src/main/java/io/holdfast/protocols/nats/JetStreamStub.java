package io.holdfast.protocols.nats;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.record.LogRecord;
import io.holdfast.record.WallClock;
import io.holdfast.subject.Subject;

/**
 * Answers requests to the API of NATS JetStream with its error "not enabled". "No responders" would not do: jnats reports it as a timeout,
 * and one subscriber of {@code >} makes every client wait in vain.
 */
final class JetStreamStub {
    private static final String API = "$JS.API.";
    private static final byte[] ERROR =
            "{\"error\":{\"code\":503,\"err_code\":10076,\"description\":\"jetstream not enabled\"}}"
                    .getBytes(US_ASCII);

    private JetStreamStub() {}

    static boolean isAskedBy(Subject subject) {
        return subject.toString().startsWith(API);
    }

    static LiveMessage answer(Subject replyTo) {
        return new LiveMessage(replyTo, null, new LogRecord(WallClock.millis(), null, ERROR));
    }

    /** By the identity of the bytes, which a client cannot imitate. */
    static boolean isAnswer(LiveMessage message) {
        return message.record().value() == ERROR;
    }
}
