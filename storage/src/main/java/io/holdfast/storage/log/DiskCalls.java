package io.holdfast.storage.log;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The flushes of this process that have not returned yet, so that a node can notice a disk that hangs. In memory only. Any thread. */
public final class DiskCalls {
    private static final Set<Call> OPEN = ConcurrentHashMap.newKeySet();

    private DiskCalls() {}

    /** Something that waits for the disk. */
    public interface Action<E extends Exception> {
        void run() throws E;
    }

    /** A call in progress. */
    public static final class Call {
        private final Path path;
        private final long beganNanos = System.nanoTime();

        private Call(Path path) {
            this.path = path;
        }

        public Path path() {
            return path;
        }

        public long beganNanos() {
            return beganNanos;
        }

        public void end() {
            OPEN.remove(this);
        }
    }

    /** @param path the file or folder that the action flushes */
    public static <E extends Exception> void run(Path path, Action<E> action) throws E {
        Call call = begin(path);
        try {
            action.run();
        } finally {
            call.end();
        }
    }

    /** For a flush that another thread makes. The caller must end it. */
    public static Call begin(Path path) {
        Call call = new Call(path);
        OPEN.add(call);
        return call;
    }

    /** The call for a path in this folder that has waited longest. */
    public static Optional<Call> oldestIn(Path folder) {
        long now = System.nanoTime();
        return OPEN.stream()
                .filter(call -> call.path.startsWith(folder))
                .max(Comparator.comparingLong(call -> now - call.beganNanos));
    }
}
