package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.text.Printable;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Prints the output of commands, in UTF-8. When a method returns, the operating system has the bytes. If it does not accept them, the
 * method throws {@link OutputException}, which ends the command. {@code System.out} would ignore the error.
 *
 * <p>Users' text goes through {@link #line}, {@link #lines} or {@link #error}, which make it {@link Printable}.
 */
public final class Output {
    /** Null: print to {@code System.out}, which a test may have replaced. */
    private static volatile @Nullable OutputStream descriptor;

    private Output() {}

    /** Writes directly to the standard output of the process, so that errors have a reason. */
    static void useDescriptor() {
        descriptor = new FileOutputStream(FileDescriptor.out);
    }

    /** Whether a person reads the output. */
    public static boolean isTerminal() {
        return descriptor != null && System.console() != null;
    }

    /** Prints one line. Line feeds and other control characters in the text are escaped. */
    public static void line(Object text) {
        text(printable(text));
    }

    /** Prints several lines, each as {@link #line} does, with one write. */
    public static void lines(List<String> lines) {
        text(lines.stream().map(Output::printable).collect(Collectors.joining()));
    }

    private static String printable(Object line) {
        return Printable.of(String.valueOf(line)) + "\n";
    }

    /** Prints the program's own text, such as help, as it is. */
    public static void text(String text) {
        bytes(text.getBytes(UTF_8));
    }

    static void bytes(byte[] bytes) {
        write(bytes, 0, bytes.length);
    }

    private static void write(byte[] bytes, int from, int count) {
        OutputStream direct = descriptor;
        try {
            if (direct != null) {
                direct.write(bytes, from, count);
                return;
            }
            PrintStream out = System.out;
            out.write(bytes, from, count);
            if (out.checkError()) {
                throw new IOException("it accepts no more bytes");
            }
        } catch (IOException e) {
            throw new OutputException(e, direct != null);
        }
    }

    /** Prints one line on standard error, as {@link #line} does. Ignores a failure, because there is no other place to report it. */
    public static void error(Object text) {
        errorText(printable(text));
    }

    static void errorText(String text) {
        byte[] bytes = text.getBytes(UTF_8);
        System.err.write(bytes, 0, bytes.length);
        System.err.flush();
    }
}
