package io.holdfast.suites;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import java.lang.reflect.Method;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Runs tests of Kafka. An argument is {@code Class} or {@code Class#method}, without {@code org.apache.kafka.}. Prints a line for each
 * method, and the reasons of failures to the standard error. Ends with 1 if a test has failed.
 */
public final class SuiteRun implements TestExecutionListener {
    private static final String PREFIX = "org.apache.kafka.";

    /** What happened to each method. It can run several times, with other settings of the cluster. */
    private final Map<String, String> results = new LinkedHashMap<>();

    public static void main(String[] arguments) throws ClassNotFoundException {
        LauncherDiscoveryRequestBuilder request = LauncherDiscoveryRequestBuilder.request()
                .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "true")
                .configurationParameter("junit.jupiter.execution.timeout.default", "3 m")
                .configurationParameter("junit.jupiter.execution.timeout.thread.mode.default", "SEPARATE_THREAD");
        for (String argument : arguments) {
            request.selectors(selector(argument.startsWith("kafka.") ? argument : PREFIX + argument));
        }
        SuiteRun run = new SuiteRun();
        LauncherDiscoveryRequest built = request.build();
        LauncherFactory.create().execute(built, run);
        System.exit(run.results.isEmpty() || run.results.containsValue("FAILED") ? 1 : 0);
    }

    private static DiscoverySelector selector(String test) throws ClassNotFoundException {
        int hash = test.indexOf('#');
        if (hash < 0) {
            return selectClass(test);
        }
        Class<?> type = Class.forName(test.substring(0, hash));
        for (Method method : type.getDeclaredMethods()) {
            if (method.getName().equals(test.substring(hash + 1))) {
                return selectMethod(type, method);
            }
        }
        throw new IllegalArgumentException("there is no test " + test);
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (!(test.getSource().orElse(null) instanceof MethodSource method)) {
            result.getThrowable().ifPresent(failure -> failed(test.getDisplayName(), failure));
            return;
        }
        String name = method.getClassName().replace(PREFIX, "") + "#" + method.getMethodName();
        result.getThrowable().ifPresentOrElse(failure -> failed(name, failure), () -> {
            if (test.isTest()) {
                results.putIfAbsent(name, "passed");
            }
        });
        // If a method runs several times, the container of its runs ends last.
        boolean isOnlyRun = test.getUniqueIdObject().getLastSegment().getType().equals("method");
        if ((isOnlyRun || test.isContainer()) && results.containsKey(name)) {
            System.out.println(results.get(name) + " " + name);
        }
    }

    private void failed(String name, Throwable failure) {
        results.put(name, "FAILED");
        System.err.println("FAILED " + name);
        failure.printStackTrace();
    }

    @Override
    public void testPlanExecutionFinished(TestPlan plan) {
        SharedClusters.closeAll();
    }
}
