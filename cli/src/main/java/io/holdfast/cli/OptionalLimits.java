package io.holdfast.cli;

import io.holdfast.node.config.Numbers;
import io.holdfast.node.config.Units;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;

/** Reads the options for which 0 is a valid limit. The word none removes such a limit, as it does in a file for {@code apply}. */
public final class OptionalLimits {
    private static final long NONE = -1;

    private OptionalLimits() {}

    public static final class Millis implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return read(text, () -> Units.longDuration(text).toMillis());
        }
    }

    public static final class Count implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return read(text, () -> Numbers.whole(text, 0, Long.MAX_VALUE));
        }
    }

    public static final class Bytes implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return read(text, () -> Units.bytes(text));
        }
    }

    private static long read(String text, LongSupplier limit) {
        return text.equals("none") ? NONE : Arguments.read(limit::getAsLong);
    }

    /** The limit of {@link Count} or {@link Bytes}; null for none. */
    public static @Nullable Long number(long read) {
        return read == NONE ? null : read;
    }

    /** The limit of {@link Millis}; null for none. */
    public static @Nullable Duration duration(long read) {
        return read == NONE ? null : Duration.ofMillis(read);
    }
}
