package io.holdfast.chaos;

import io.holdfast.cli.local.LocalCluster;
import io.holdfast.cli.local.LocalGateway;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** A port of 127.0.0.1 for a program that a test starts. */
public final class FreePort {
    /** Systems give higher ports to outgoing connections: one of those could take it before the program does. */
    private static final int END = 30_000;

    private static final int START = 10_000;
    private static final int PORTS_PER_NODE = 10;

    private FreePort() {}

    public static int find() {
        return find(LocalCluster::isFree);
    }

    /** A value for {@code --port} of {@code holdfast dev} and {@code holdfast up}, such that all ports of so many nodes are free. */
    static int findForNodes(int nodes) {
        return find(first -> IntStream.range(first, first + PORTS_PER_NODE * nodes)
                .flatMap(port -> IntStream.concat(
                        IntStream.of(port),
                        Arrays.stream(LocalGateway.values()).mapToInt(gateway -> gateway.port(port))))
                .allMatch(LocalCluster::isFree));
    }

    private static int find(IntPredicate isUsable) {
        return ThreadLocalRandom.current()
                .ints(START, END)
                .filter(isUsable)
                .findFirst()
                .orElseThrow();
    }
}
