package io.holdfast.build;

import java.util.stream.LongStream;

/**
 * The seeds of all random tests. They are fixed, so that a build gives the same result each time. {@code -Dholdfast.seed} chooses another
 * first seed, and {@code -Dholdfast.seeds} another number of seeds. The search for faults runs the tests that call this class.
 */
public final class Seeds {
    private static final String FIRST = "holdfast.seed";

    private Seeds() {}

    /** Also prints it. */
    public static long first() {
        long seed = Long.getLong(FIRST, 1);
        System.out.println("replay with -D" + FIRST + "=" + seed);
        return seed;
    }

    /** For a test that draws all of its cases from one seed. */
    public static int count(int usual) {
        return Integer.getInteger("holdfast.seeds", usual);
    }

    /** @param failed seeds that have found a fault. They run too, unless the command chooses a seed. */
    public static long[] many(int usual, long... failed) {
        long first = first();
        LongStream kept = Long.getLong(FIRST) == null ? LongStream.of(failed) : LongStream.empty();
        return LongStream.concat(LongStream.range(first, first + count(usual)), kept)
                .distinct()
                .toArray();
    }
}
