package io.holdfast.cli.log;

import ch.qos.logback.classic.pattern.ClassicConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.holdfast.text.Printable;
import org.slf4j.Marker;
import org.slf4j.MarkerFactory;

/** The message of a log event, on one line. */
public final class PrintableMessage extends ClassicConverter {
    /** Marks a message of several lines. The caller has made each line {@link Printable}. */
    public static final Marker LINES = MarkerFactory.getMarker("LINES");

    @Override
    public String convert(ILoggingEvent event) {
        String message = String.valueOf(event.getFormattedMessage());
        return event.getMarkerList() != null && event.getMarkerList().contains(LINES) ? message : Printable.of(message);
    }
}
