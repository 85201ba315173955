package io.holdfast.protocols.pubsub.resource;

import io.holdfast.consensus.Refusal;

/** Checks numbers against the ranges that Google documents for Pub/Sub. Each method returns its number, or throws a {@link Refusal}. */
public final class RangeChecks {
    public static final int DEADLINE_SECONDS_MIN = 10;
    public static final int DEADLINE_SECONDS_MAX = 600;

    private RangeChecks() {}

    /** The time for an acknowledgement, as a subscription or a stream sets it. */
    public static int deadline(String field, int seconds) {
        return within(field, seconds, DEADLINE_SECONDS_MIN, DEADLINE_SECONDS_MAX);
    }

    public static int within(String field, int number, int min, int max) {
        if (number < min || number > max) {
            throw Refusal.invalid("choose " + field + " between " + min + " and " + max + ", not " + number);
        }
        return number;
    }
}
