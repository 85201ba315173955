package io.holdfast.chaos;

import io.holdfast.cli.local.LocalCluster;
import io.holdfast.cli.local.LocalGateway;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * A port of 127.0.0.1 for a program that a test starts. Nodes that have not started yet leave their ports free. So each process locks the
 * ports of its last search of each kind, as bytes of a file, and the other processes choose other ports.
 */
public final class FreePort {
    /** Systems give higher ports to outgoing connections: one of those could take it before the program does. */
    private static final int END = 30_000;

    private static final int START = 10_000;
    private static final int PORTS_PER_NODE = 10;

    private static final FileChannel LOCKS = openLocks();
    private static final List<FileLock> SINGLE = new ArrayList<>();
    private static final List<FileLock> OF_NODES = new ArrayList<>();

    private FreePort() {}

    private static FileChannel openLocks() {
        Path file = Path.of(System.getProperty("java.io.tmpdir"), "holdfast-ports-" + System.getProperty("user.name"));
        try {
            return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static int find() {
        return find(IntStream::of, SINGLE);
    }

    /** A value for {@code --port} of {@code holdfast dev} and {@code holdfast up}, such that all ports of so many nodes are free. */
    static int findForNodes(int nodes) {
        return find(
                first -> IntStream.range(first, first + PORTS_PER_NODE * nodes)
                        .flatMap(port -> IntStream.concat(
                                IntStream.of(port),
                                Arrays.stream(LocalGateway.values()).mapToInt(gateway -> gateway.port(port)))),
                OF_NODES);
    }

    private static synchronized int find(IntFunction<IntStream> needed, List<FileLock> held) {
        try {
            while (true) {
                int first = ThreadLocalRandom.current().nextInt(START, END);
                if (reserve(needed.apply(first).distinct().toArray(), held)) {
                    return first;
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean reserve(int[] ports, List<FileLock> held) throws IOException {
        for (FileLock earlier : held) {
            earlier.release();
        }
        held.clear();
        for (int port : ports) {
            FileLock lock;
            try {
                lock = LocalCluster.isFree(port) ? LOCKS.tryLock(port, 1, false) : null;
            } catch (OverlappingFileLockException byThisProcess) {
                return false;
            }
            if (lock == null) {
                return false;
            }
            held.add(lock);
        }
        return true;
    }
}
