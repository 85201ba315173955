package io.holdfast.chaos.gateway;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.FastThreadLocalThread;
import io.netty.util.internal.ThreadExecutorMap;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import reactor.blockhound.BlockHound;
import reactor.blockhound.BlockingMethod;

/** Collects the blocking calls on Netty's event loops and on that of the shared engine. It changes classes of the JDK until the JVM ends. */
final class BlockingCalls {
    static final List<String> JVM_OPTIONS = List.of(
            "-XX:+AllowRedefinitionToAddDeleteMethods",
            "-XX:+EnableDynamicAgentLoading",
            "-Djdk.attach.allowAttachSelf");

    /** Patterns of methods, by class. BlockHound itself knows sleeping, waiting, blocking sockets and the files of {@code java.io}. */
    private static final Map<String, String> BLOCKING = Map.of(
            // Before the cache of names, and after the parsing of numeric addresses.
            "java.net.InetAddress",
            "getAllByName0|getHostFromNameService|getLocalHost",
            "java.nio.channels.FileChannel",
            "open",
            "sun.nio.ch.FileChannelImpl",
            "read|write|force|truncate|transferTo|transferFrom|map",
            "java.nio.file.Files",
            "new.*|create.*|delete.*|move|copy|readAttributes|exists|isDirectory|getFileStore",
            // The hash of a password is slow on purpose.
            "javax.crypto.SecretKeyFactory",
            "generateSecret",
            "org.rocksdb.RocksDB",
            "get|multiGet.*|newIterator|put|delete.*|write|flush.*|syncWal");

    /** A call is permitted if the name of one of its callers contains such a text. */
    private static final List<String> PERMITTED = List.of(
            // Short locks. BlockHound cannot see the wait for a monitor either.
            "java.util.concurrent.locks.Reentrant",
            "java.util.concurrent.locks.StampedLock",
            // Once for each class. BlockHound itself permits the loading.
            "<clinit>",
            // Reads /dev/urandom.
            "java.security.SecureRandom.nextBytes",
            // A queue would lose the last lines before a crash, and lines of the audit log.
            "ch.qos.logback.",
            // An entry that is applied on a loop reaches the page cache, without a flush.
            "io.holdfast.storage.log.GrowingFile.append");

    private static final String SHARED_ENGINE = "partition-loop";

    /** That loop also writes its journal, and reads the entries for followers that are behind. */
    private static final List<String> PERMITTED_ON_SHARED_ENGINE =
            List.of("io.holdfast.storage.journal.", "io.holdfast.consensus.engine.StoredLog.");

    private final Set<String> found = ConcurrentHashMap.newKeySet();

    private BlockingCalls() {}

    static BlockingCalls watch() throws ClassNotFoundException {
        BlockingCalls calls = new BlockingCalls();
        isOnLoop(); // loads its classes, which reads files
        BlockHound.Builder hound = BlockHound.builder()
                .nonBlockingThreadPredicate(others -> others.or(FastThreadLocalThread.class::isInstance))
                .blockingMethodCallback(calls::check);
        for (Map.Entry<String, String> type : BLOCKING.entrySet()) {
            for (Method method : Class.forName(type.getKey()).getDeclaredMethods()) {
                if (method.getName().matches(type.getValue()) && !Modifier.isNative(method.getModifiers())) {
                    MethodType signature = MethodType.methodType(method.getReturnType(), method.getParameterTypes());
                    hound.markAsBlocking(type.getKey(), method.getName(), signature.toMethodDescriptorString());
                }
            }
        }
        hound.install();
        return calls;
    }

    private static boolean isOnLoop() {
        return ThreadExecutorMap.currentExecutor() instanceof EventLoop || isOnSharedEngine();
    }

    private static boolean isOnSharedEngine() {
        return Thread.currentThread().getName().equals(SHARED_ENGINE);
    }

    private void check(BlockingMethod method) {
        if (!isOnLoop()) {
            return;
        }
        StackTraceElement[] stack = Thread.currentThread().getStackTrace();
        if (Stream.of(stack).noneMatch(BlockingCalls::isPermitted)) {
            String pool = Thread.currentThread().getName().replaceAll("-\\d+", "");
            found.add(Stream.of(stack)
                    .map(frame -> "\n\tat " + frame)
                    .collect(Collectors.joining("", method + " on " + pool, "\n")));
        }
    }

    private static boolean isPermitted(StackTraceElement frame) {
        String caller = frame.getClassName() + "." + frame.getMethodName();
        return PERMITTED.stream().anyMatch(caller::contains)
                || (isOnSharedEngine() && PERMITTED_ON_SHARED_ENGINE.stream().anyMatch(caller::contains));
    }

    /** The stacks of the calls since the last time. */
    List<String> take() {
        List<String> stacks = List.copyOf(found);
        stacks.forEach(found::remove);
        return stacks;
    }
}
