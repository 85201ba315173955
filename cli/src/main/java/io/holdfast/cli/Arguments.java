package io.holdfast.cli;

import io.holdfast.node.config.Choices;
import io.holdfast.node.config.Numbers;
import io.holdfast.node.config.Times;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.TypeConversionException;

/** Reads the values of arguments. Numbers are counts, offsets and ports, so negative ones are refused. */
public final class Arguments {
    private static final Instant TIME_MAX = Instant.parse("9999-12-31T23:59:59Z");

    private Arguments() {}

    static void register(CommandLine commands) {
        ITypeConverter<Integer> integers = text -> (int) number(text, 0, Integer.MAX_VALUE);
        ITypeConverter<Long> longs = text -> number(text, 0, Long.MAX_VALUE);
        commands.registerConverter(int.class, integers)
                .registerConverter(Integer.class, integers)
                .registerConverter(long.class, longs)
                .registerConverter(Long.class, longs)
                .registerConverter(Instant.class, Arguments::time)
                .registerConverter(Path.class, Arguments::file)
                .registerConverter(Pattern.class, Arguments::pattern);
        registerChoices(commands);
    }

    private static void registerChoices(CommandLine command) {
        for (ArgSpec argument : command.getCommandSpec().args()) {
            for (Class<?> type : argument.auxiliaryTypes()) {
                if (type.isEnum()) {
                    registerChoice(command, type);
                }
            }
        }
        command.getSubcommands().values().forEach(Arguments::registerChoices);
    }

    private static <T> void registerChoice(CommandLine command, Class<T> type) {
        command.registerConverter(type, text -> read(() -> Choices.of(text, type)));
    }

    /** Runs a reader of values, and turns its refusal into the one that picocli expects. */
    public static <T> T read(Supplier<T> reader) {
        try {
            return reader.get();
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }

    private static long number(String text, long min, long max) {
        return read(() -> Numbers.whole(text, min, max));
    }

    /** A time from 1970 to 9999. If the text names no zone, uses the zone of this machine and says so on standard error. */
    public static Instant time(String text) {
        ZoneId zone = ZoneId.systemDefault();
        Instant time = read(() -> Times.parse(text, zone));
        if (time.isBefore(Instant.EPOCH) || time.isAfter(TIME_MAX)) {
            throw new TypeConversionException("'" + text + "' is not a time from 1970 to 9999");
        }
        if (!Times.hasZone(text)) {
            Output.error("read " + text.strip() + " in the time zone " + zone + ": " + time);
        }
        return time;
    }

    private static Path file(String text) {
        return parse(text, Path::of, file -> !text.isEmpty(), "the name of a file");
    }

    private static Pattern pattern(String text) {
        try {
            return Pattern.compile(text);
        } catch (PatternSyntaxException e) {
            throw new TypeConversionException("'" + text + "' is not a regular expression: " + e.getDescription());
        }
    }

    /** The API port of a node. The node's other ports are the next ones. */
    static final class Port implements ITypeConverter<Integer> {
        private static final int MAX = 65_000;

        @Override
        public Integer convert(String text) {
            return (int) number(text, 1, MAX);
        }
    }

    /** A count of at least 1. */
    public static final class FromOne implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) {
            return (int) number(text, 1, Integer.MAX_VALUE);
        }
    }

    /** A number of 64 bits that is at least 1. */
    public static final class FromOneLong implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return number(text, 1, Long.MAX_VALUE);
        }
    }

    /** Text that separates two parts of a line. */
    static final class Separator implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            return parse(text, separator -> separator, separator -> !separator.isEmpty(), "a separator: it is empty");
        }
    }

    private static <T> T parse(String text, Function<String, T> parser, Function<T, Boolean> isAllowed, String wanted) {
        try {
            T value = parser.apply(text);
            if (isAllowed.apply(value)) {
                return value;
            }
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException("'" + text + "' is not " + wanted);
        }
        throw new TypeConversionException("'" + text + "' is not " + wanted);
    }
}
