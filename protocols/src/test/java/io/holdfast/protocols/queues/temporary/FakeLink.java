package io.holdfast.protocols.queues.temporary;

import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.internal.v1.UseRequest;
import io.holdfast.internal.v1.UseResponse;
import io.holdfast.node.peer.PeerTransport;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;

/** A link from another node to a {@link FakeNode}. Nothing travels until the test says so. */
final class FakeLink {
    final RemoteQueueClient client;
    final RemoteQueueServer host;
    final MemoryShare clientMemory = MemoryShare.of(128 << 20);
    long clientIndex;

    private final Queue<Runnable> work = new ArrayDeque<>();
    private boolean isCut;

    FakeLink(FakeNode node) {
        client = new RemoteQueueClient(1, wire(this::toHost), () -> clientIndex, clientMemory, work::add);
        host = new RemoteQueueServer(wire(this::toClient), node.queues, node, work::add);
    }

    private void toHost(UseRequest request) {
        host.received(request);
    }

    private void toClient(UseResponse response) {
        client.received(response);
    }

    private <M> PeerTransport<M> wire(Consumer<M> other) {
        return new PeerTransport<>() {
            @Override
            public void send(M message) {
                if (!isCut) {
                    work.add(() -> other.accept(message));
                }
            }

            @Override
            public void close() {
                if (!isCut) {
                    client.end();
                    host.end();
                }
            }
        };
    }

    /** Neither end hears of the other any more. */
    void cut() {
        isCut = true;
    }

    /** Carries all that both ends have to say. */
    void carry() {
        while (!work.isEmpty()) {
            work.remove().run();
        }
    }
}
