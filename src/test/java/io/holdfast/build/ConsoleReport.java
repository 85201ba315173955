package io.holdfast.build;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.util.Locale;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Prints one line for each test class, the stack trace of each failure, and the reason for each skipped test. Maven's own report would take
 * two lines for a class. Only for classes that run one after the other in their JVM.
 */
public final class ConsoleReport implements TestExecutionListener {
    /** Maven redirects {@code System.err} to a file, but copies the standard error of the process to its console. */
    private final PrintStream console = new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8);

    private String className = "";
    private long startNanos;
    private int passed;
    private boolean hasFailed;

    @Override
    public void executionStarted(TestIdentifier test) {
        if (isOuterClass(test)) {
            className = test.getLegacyReportingName();
            startNanos = System.nanoTime();
            passed = 0;
            hasFailed = false;
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        String name = className + " " + test.getLegacyReportingName();
        switch (result.getStatus()) {
            case SUCCESSFUL -> passed += test.isTest() ? 1 : 0;
            case ABORTED ->
                result.getThrowable().ifPresent(why -> console.println("Skipped " + name + ": " + why.getMessage()));
            case FAILED -> {
                hasFailed = true;
                console.println("Failure in " + name);
                result.getThrowable().ifPresent(failure -> failure.printStackTrace(console));
            }
        }
        if (isOuterClass(test)) {
            double seconds = (System.nanoTime() - startNanos) / 1e9;
            console.printf(
                    Locale.ROOT,
                    "%-6s %4d passed %6.1f s  %s%n",
                    hasFailed ? "FAILED" : "ok",
                    passed,
                    seconds,
                    className);
        }
    }

    private static boolean isOuterClass(TestIdentifier test) {
        return test.getUniqueIdObject().getLastSegment().getType().equals("class");
    }
}
