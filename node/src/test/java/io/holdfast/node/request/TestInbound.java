package io.holdfast.node.request;

import io.holdfast.consensus.Timer;
import io.holdfast.consensus.memory.MemoryShare;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;

/** Memory for requests, whose time passes only when the test says so. */
public final class TestInbound {
    public static final MemoryOwner OTHER_PORT = MemoryOwner.of(Principal.ANONYMOUS, 1);

    public final InboundMemory memory;
    public final UploadFiles files;
    /** It exists only after an upload has spilled. */
    public final Path folder;

    private volatile long diskBytes;

    public volatile Executor disk = Runnable::run;
    private final long requestBytes;
    private final Queue<Runnable> timed = new ConcurrentLinkedQueue<>();

    public TestInbound(long uploadBytes, long requestBytes) {
        this(uploadBytes, requestBytes, Path.of("target", "no-uploads"));
    }

    public TestInbound(long uploadBytes, long requestBytes, Path folder) {
        this.folder = folder;
        try {
            files = new UploadFiles(folder, this::spareBytes, task -> disk.execute(task));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        this.requestBytes = requestBytes;
        Timer timer = (task, nanos) -> timed.add(task);
        memory = new InboundMemory(
                ConnectionMemory.unlimited(),
                new UploadMemory(MemoryShare.of(uploadBytes), files, timer),
                new RequestMemory(MemoryShare.of(2 * requestBytes), requestBytes, timer),
                MemoryShare.of(uploadBytes),
                MemoryShare.of(requestBytes));
    }

    public static TestInbound ample() {
        return new TestInbound(512 << 20, 64 << 20);
    }

    /** The disk is full until this call. */
    public void allowFiles(long bytes) {
        diskBytes = 4 * bytes;
        files.measureLater();
    }

    private long spareBytes() {
        return diskBytes == 0 ? 0 : diskBytes - files.used();
    }

    public long used() {
        return memory.uploads().used() + memory.requests().used();
    }

    /** Takes all memory for requests, until the result runs. */
    public Runnable exhaustRequests() {
        RequestMemory.Request usual = memory.requests().count(OTHER_PORT, 0);
        usual.grow(requestBytes);
        RequestMemory.Request large = memory.requests().count(OTHER_PORT, requestBytes);
        return () -> {
            usual.end();
            large.end();
            tick();
        };
    }

    public void tick() {
        for (int due = timed.size(); due > 0; due--) {
            timed.remove().run();
        }
    }

    public void pass(Duration time) {
        for (long i = time.dividedBy(UploadMemory.TICK); i > 0; i--) {
            tick();
        }
    }
}
