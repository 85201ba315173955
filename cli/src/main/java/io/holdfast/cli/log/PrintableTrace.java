package io.holdfast.cli.log;

import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.StackTraceElementProxy;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import io.holdfast.text.Printable;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The stack trace of an exception, with each message on one line. */
public final class PrintableTrace extends ThrowableProxyConverter {
    /** The same for an exception that is not logged. */
    public static String of(Throwable failure) {
        return ThrowableProxyUtil.asString(new Escaped(new ThrowableProxy(failure)));
    }

    @Override
    protected String throwableProxyToString(IThrowableProxy failure) {
        return super.throwableProxyToString(new Escaped(failure));
    }

    private record Escaped(IThrowableProxy failure) implements IThrowableProxy {
        @Override
        public String getMessage() {
            return Printable.of(String.valueOf(failure.getMessage()));
        }

        @Override
        public String getClassName() {
            return failure.getClassName();
        }

        @Override
        public StackTraceElementProxy[] getStackTraceElementProxyArray() {
            return failure.getStackTraceElementProxyArray();
        }

        @Override
        public int getCommonFrames() {
            return failure.getCommonFrames();
        }

        @Override
        public @Nullable IThrowableProxy getCause() {
            return failure.getCause() == null ? null : new Escaped(failure.getCause());
        }

        @Override
        public IThrowableProxy[] getSuppressed() {
            return failure.getSuppressed() == null
                    ? new IThrowableProxy[0]
                    : Arrays.stream(failure.getSuppressed()).map(Escaped::new).toArray(IThrowableProxy[]::new);
        }

        @Override
        public boolean isCyclic() {
            return failure.isCyclic();
        }
    }
}
