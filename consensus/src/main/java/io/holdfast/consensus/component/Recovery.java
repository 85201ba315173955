package io.holdfast.consensus.component;

/**
 * The recovery of a partition that may have lost its last entries.
 *
 * @param number counts the recoveries of the partition, from 1
 */
public record Recovery(int number) {
    private static final long SKIPPED_IDS = 1L << 40;

    /** The new value of a counter: above all values that lost entries can have used. */
    public long ahead(long counter) {
        return ahead(counter, SKIPPED_IDS);
    }

    /** The same for a counter with fewer bits. The survivor may have missed earlier recoveries too. */
    public long ahead(long counter, long step) {
        return Math.max(counter / step + 1, number) * step + counter % step;
    }
}
