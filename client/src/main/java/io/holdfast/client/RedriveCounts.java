package io.holdfast.client;

import org.jspecify.annotations.Nullable;

/**
 * What a redrive does, or would do, with the dead letters that its filter chooses.
 *
 * @param redriven the group delivers their records again
 * @param gone the record was deleted, and no copy can replace it
 * @param unknown they belong to an earlier group of this name, or the group already has their record again
 * @param failed their partition has refused them or did not answer
 * @param error why the first of those has failed; null if none has
 */
public record RedriveCounts(
        long redriven,
        long redrivenBefore,
        long gone,
        long unknown,
        long failed,
        @Nullable HoldfastException error) {
    static final RedriveCounts NONE = new RedriveCounts(0, 0, 0, 0, 0, null);

    RedriveCounts plus(RedriveCounts page) {
        return new RedriveCounts(
                redriven + page.redriven,
                redrivenBefore + page.redrivenBefore,
                gone + page.gone,
                unknown + page.unknown,
                failed + page.failed,
                error == null ? page.error : error);
    }
}
