package io.holdfast.client;

import org.jspecify.annotations.Nullable;

/**
 * Chooses dead letters by their reasons. The node applies it.
 *
 * @param regex a regular expression that matches a part of the reason; null for any reason
 * @param reason the whole reason, whose numbers may differ, such as a {@link DeadLetterCounts.Reason#pattern}; null for any reason
 */
public record DeadLetterFilter(
        @Nullable String regex, @Nullable String reason) {
    /** Chooses all dead letters. */
    public static final DeadLetterFilter ALL = new DeadLetterFilter(null, null);
}
