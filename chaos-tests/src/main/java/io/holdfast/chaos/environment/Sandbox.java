package io.holdfast.chaos.environment;

import io.holdfast.cli.Output;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Separate namespaces for a run: network, mounts and process ids. The run cannot change the machine, and all its processes end with the
 * first one. It needs root, or a kernel that permits user namespaces.
 */
public final class Sandbox {
    private static final String INSIDE = "CHAOS_SANDBOX";
    private static final long LOOK_MS = 1_000;
    private static final long DEATH_SECONDS = 5;
    private static final List<String> OF_ROOT =
            List.of("unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc");

    /** Testcontainers would fetch images to find the engine's address, to try it, and to clean up; the environment does that. */
    private static final Map<String, String> CONTAINERS_WITHOUT_HELPERS = Map.of(
            "TESTCONTAINERS_RYUK_DISABLED", "true",
            "TESTCONTAINERS_CHECKS_DISABLE", "true",
            "TESTCONTAINERS_HOST_OVERRIDE", "localhost");

    private Sandbox() {}

    /** Whether this process runs in a sandbox. */
    public static boolean isInside() {
        return System.getenv(INSIDE) != null;
    }

    /** The prefix of a command that runs in a new sandbox; empty if this machine does not support it. */
    public static List<String> command() {
        List<String> ofUser = new ArrayList<>(OF_ROOT);
        ofUser.addAll(1, List.of("--user", "--map-root-user"));
        for (List<String> way : List.of(OF_ROOT, ofUser)) {
            List<String> attempt = new ArrayList<>(way);
            attempt.addAll(List.of("sh", "-c", "ip link add probe type bridge && mount -t tmpfs none /mnt"));
            if (Commands.works(attempt.toArray(new String[0]))) {
                return way;
            }
        }
        return List.of();
    }

    /**
     * Runs a command in a new sandbox, or without one if {@code sandbox} is empty, until it ends or should stop. Then kills all its
     * processes. The command uses the output of this process, and its input ends when this process dies. Returns the exit code.
     */
    public static int run(List<String> sandbox, List<String> command, BooleanSupplier shouldStop) throws IOException {
        List<String> all = new ArrayList<>(sandbox);
        all.addAll(command);
        ProcessBuilder builder = new ProcessBuilder(all).inheritIO().redirectInput(ProcessBuilder.Redirect.PIPE);
        if (!sandbox.isEmpty()) {
            builder.environment().put(INSIDE, "1");
        }
        builder.environment().putAll(CONTAINERS_WITHOUT_HELPERS);
        Process process = builder.start();
        // The children of a process cannot be found after its death.
        Set<ProcessHandle> children = new LinkedHashSet<>();
        try {
            do {
                children.removeIf(child -> !child.isAlive());
                process.descendants().forEach(children::add);
            } while (!shouldStop.getAsBoolean() && !process.waitFor(LOOK_MS, TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            process.destroyForcibly();
            kill(children);
        }
        return process.onExit().join().exitValue();
    }

    /**
     * For a command of {@link #run}: ends this process and its children if its parent is killed.
     *
     * @param others ends what is not a child process
     */
    public static void endWithParent(Closeable others) {
        Thread watcher = new Thread(() -> awaitEndOfParent(others), "parent");
        watcher.setDaemon(true);
        watcher.start();
    }

    private static void awaitEndOfParent(Closeable others) {
        try (others) {
            System.in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            Output.error("holdfast: nodes may be left: " + e.getMessage());
        }
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
        Runtime.getRuntime().halt(1);
    }

    /** The wait has a limit, because a dead orphan counts as alive until the first process of the machine reaps it. */
    private static void kill(Set<ProcessHandle> processes) {
        processes.forEach(ProcessHandle::destroyForcibly);
        processes.stream()
                .map(process -> process.onExit().completeOnTimeout(process, DEATH_SECONDS, TimeUnit.SECONDS))
                .toList()
                .forEach(CompletableFuture::join);
    }
}
