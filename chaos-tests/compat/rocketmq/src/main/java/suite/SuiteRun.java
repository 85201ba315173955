package suite;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import java.io.PrintStream;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Runs tests of rocketmq-e2e concurrently, and prints a line for each. The arguments are the module, and each {@code Class#method}. */
public final class SuiteRun {
    private static final String PACKAGE = "org.apache.rocketmq.";

    private SuiteRun() {}

    public static void main(String[] arguments) {
        PrintStream results = System.out;
        System.setOut(System.err);
        String module = arguments[0];
        Set<String> notPassed = new ConcurrentSkipListSet<>(List.of(arguments).subList(1, arguments.length));
        // In a hook, because the suite exits with 0 if it finds no server.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            notPassed.forEach(test -> results.println("FAILED " + module + "/" + test));
            Runtime.getRuntime().halt(notPassed.isEmpty() ? 0 : 1);
        }));

        // The tests of Spring share one listener, whose answers each of them sets.
        run(
                notPassed,
                module.equals("e2e-spring") ? "same_thread" : "concurrent",
                test -> results.println("passed " + module + "/" + test));
        // Some tests race for static fields, so the suite's own build repeats a failed test once too.
        run(
                notPassed,
                "same_thread",
                test -> results.println("passed " + module + "/" + test + " at the second attempt"));
        System.exit(0);
    }

    /** Removes the tests that pass from the set. */
    private static void run(Set<String> notPassed, String modeInClass, Consumer<String> report) {
        LauncherDiscoveryRequestBuilder request = LauncherDiscoveryRequestBuilder.request()
                .configurationParameter("junit.jupiter.execution.parallel.mode.default", modeInClass)
                .configurationParameter("junit.jupiter.execution.parallel.config.strategy", "fixed")
                .configurationParameter("junit.jupiter.execution.parallel.config.fixed.parallelism", "16")
                .configurationParameter("junit.jupiter.execution.parallel.config.fixed.max-pool-size", "24")
                .configurationParameter("junit.jupiter.execution.timeout.default", "5 m");
        notPassed.forEach(test -> request.selectors(selectMethod(PACKAGE + test)));
        LauncherFactory.create().execute(request.build(), new TestExecutionListener() {
            @Override
            public void executionFinished(TestIdentifier finished, TestExecutionResult result) {
                if (result.getStatus() != TestExecutionResult.Status.SUCCESSFUL) {
                    new AssertionError(
                                    "FAILED " + finished.getUniqueId(),
                                    result.getThrowable().orElse(null))
                            .printStackTrace();
                } else if (finished.getSource().orElse(null) instanceof MethodSource method) {
                    String test = method.getClassName().substring(PACKAGE.length()) + "#" + method.getMethodName();
                    notPassed.remove(test);
                    report.accept(test);
                }
            }
        });
    }
}
