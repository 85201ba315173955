package io.holdfast.cli;

import io.holdfast.client.Position;
import io.holdfast.node.config.StartPositions;
import io.holdfast.v1.Start;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;

/** Reads positions: earliest, latest, @OFFSET, 1h (ago), 2026-01-31T12:00:00Z. */
public final class Positions implements ITypeConverter<Position> {
    public static final String FORMS = StartPositions.FORMS;

    /** The position in the form that {@link #convert} reads. Null means earliest. */
    public static String text(@Nullable Position position) {
        if (position instanceof Position.Offset at) {
            return "@" + at.offset();
        }
        if (position instanceof Position.Time at) {
            return at.instant().truncatedTo(ChronoUnit.MILLIS).toString();
        }
        return position == Position.latest() ? "latest" : "earliest";
    }

    @Override
    public Position convert(String text) {
        Start start = Arguments.read(() -> StartPositions.parse(text, Instant.now(), Arguments::time));
        if (start.hasTime()) {
            return Position.time(Instant.ofEpochSecond(
                    start.getTime().getSeconds(), start.getTime().getNanos()));
        }
        if (start.hasOffset()) {
            return Position.offset(start.getOffset());
        }
        return start.getEarliest() ? Position.earliest() : Position.latest();
    }
}
