package io.holdfast.natssuite;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import io.nats.client.api.ServerInfo;
import io.nats.client.utils.TestBase;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/**
 * Runs tests of jnats, one at a time, and prints a line for each. The arguments are the file with the list, and any number of {@code Class}
 * or {@code Class#method}, without {@code io.nats.}. It runs only tests of the list, because others contact hosts on the internet. Ends
 * with 1 if a test has failed.
 */
public final class SuiteRun {
    private static final String PREFIX = "io.nats.";
    private static final String ORIGINAL = System.getenv("NATS_SERVER");
    private static final int TRACE_LINES_MAX = 40;

    // Of the test that runs. Some tests expect an exception, and would pass if their server failed to start.
    private static final AtomicInteger SERVERS_STARTED = new AtomicInteger();
    private static final AtomicInteger SERVERS_FAILED = new AtomicInteger();
    private static volatile String current = "";

    private SuiteRun() {}

    public static void main(String[] arguments) throws Exception {
        PrintStream results = System.out;
        System.setOut(System.err);
        List<String> tests =
                select(Path.of(arguments[0]), Arrays.asList(arguments).subList(1, arguments.length));
        SuiteCertificates.create();
        startServer(new ServerNeeds(ServerNeeds.freePort(), "", List.of()))
                .close(); // the first start is too slow for some tests
        if (ORIGINAL == null) { // for an older version, the tests that begin with the TLS handshake do nothing
            TestBase.RUN_SERVER_INFO = new ServerInfo("{\"version\":\"2.10.3\"}");
        }
        Launcher launcher = LauncherFactory.create();
        int passed = 0;
        for (String test : tests) {
            boolean hasPassed = run(launcher, test);
            results.println((hasPassed ? "passed " : "FAILED ") + test);
            passed += hasPassed ? 1 : 0;
        }
        results.println(passed + " of " + tests.size() + " tests have passed");
        System.exit(passed > 0 && passed == tests.size() ? 0 : 1);
    }

    /** A line of the list is the name of a test that passes, or a name and the reason why it does not. */
    private static List<String> select(Path list, List<String> wanted) throws IOException {
        return Files.readAllLines(list).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> line.split(" +", 2))
                .filter(words -> wanted.contains(words[0])
                        || (words.length == 1 && (wanted.isEmpty() || wanted.contains(words[0].split("#")[0]))))
                .map(words -> words[0])
                .toList();
    }

    private static boolean run(Launcher launcher, String test) throws ClassNotFoundException {
        System.err.println("START " + test);
        current = test;
        SERVERS_STARTED.set(0);
        SERVERS_FAILED.set(0);
        String[] names = test.split("#");
        Class<?> type = Class.forName(PREFIX + names[0]);
        LauncherDiscoveryRequestBuilder request = LauncherDiscoveryRequestBuilder.request()
                .configurationParameter("junit.jupiter.execution.timeout.default", "2 m")
                .configurationParameter("junit.jupiter.execution.timeout.thread.mode.default", "SEPARATE_THREAD");
        for (Method method : type.getDeclaredMethods()) {
            if (method.getName().equals(names[1])) {
                request.selectors(selectMethod(type, method));
            }
        }
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        launcher.execute(request.build(), listener);
        TestExecutionSummary summary = listener.getSummary();
        summary.printFailuresTo(new PrintWriter(System.err, true), TRACE_LINES_MAX);
        System.err.println("END " + test + ": servers started " + SERVERS_STARTED + ", failed " + SERVERS_FAILED);
        return summary.getTotalFailureCount() == 0
                && summary.getTestsSucceededCount() > 0
                && SERVERS_STARTED.get() > 0
                && SERVERS_FAILED.get() == 0;
    }

    /** Returns when the server accepts connections. */
    public static Closeable startServer(ServerNeeds needs) throws IOException {
        try {
            // With "open" TLS, jnats trusts any server and has no certificate.
            Closeable server = ORIGINAL == null
                    ? HoldfastServer.start(needs, !current.contains("OpenTLS"))
                    : OriginalServer.start(ORIGINAL, needs);
            SERVERS_STARTED.incrementAndGet();
            return server;
        } catch (IOException | RuntimeException e) {
            SERVERS_FAILED.incrementAndGet();
            System.err.println("The server does not start: " + e);
            throw e;
        }
    }
}
