package io.holdfast.node.thinclient;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Refusal.Cure;
import io.holdfast.v1.WriteOutcome;
import java.time.Duration;

/** Decides which failures a client of RecordService repeats. The client only looks for the time to wait, and needs no list of reasons. */
final class RetryRule {
    static final Duration PAUSE = Duration.ofMillis(100);

    private RetryRule() {}

    static boolean isRepeatable(Refusal why) {
        return why.retryAfter() != null
                || why.outcome() == WriteOutcome.WRITE_OUTCOME_UNKNOWN
                || why.cure() != Cure.NOBODY;
    }

    /** For a call that a node makes for the client. Only the client has a new login. */
    static boolean isRepeatableByNode(Refusal why) {
        return isRepeatable(why) && why.cure() != Cure.NEW_LOGIN;
    }

    /** The same refusal, with a time to wait if it is repeatable. */
    static Refusal applyTo(Refusal why) {
        return isRepeatable(why) ? repeatable(why) : why;
    }

    static Refusal repeatable(Refusal why) {
        return new Refusal(why.reason(), why.outcome(), why.message(), pause(why), why.facts());
    }

    static Duration pause(Refusal why) {
        Duration asked = why.retryAfter();
        return asked == null || asked.isZero() ? PAUSE : asked;
    }
}
