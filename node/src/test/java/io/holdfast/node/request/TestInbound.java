package io.holdfast.node.request;

import io.holdfast.consensus.Timer;
import io.holdfast.consensus.memory.MemoryShare;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Memory for requests, whose time passes only when the test says so. */
public final class TestInbound {
    public static final MemoryOwner OTHER_PORT = MemoryOwner.of(Principal.ANONYMOUS, 1);

    public final InboundMemory memory;
    private final long requestBytes;
    private final Queue<Runnable> timed = new ConcurrentLinkedQueue<>();

    public TestInbound(long uploadBytes, long requestBytes) {
        this.requestBytes = requestBytes;
        Timer timer = (task, nanos) -> timed.add(task);
        memory = new InboundMemory(
                ConnectionMemory.unlimited(),
                new UploadMemory(MemoryShare.of(uploadBytes), timer),
                new RequestMemory(MemoryShare.of(2 * requestBytes), requestBytes, timer),
                MemoryShare.of(uploadBytes));
    }

    public static TestInbound ample() {
        return new TestInbound(512 << 20, 64 << 20);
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
        for (long i = time.dividedBy(UploadProgress.TICK); i > 0; i--) {
            tick();
        }
    }
}
