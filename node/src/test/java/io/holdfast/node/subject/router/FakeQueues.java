package io.holdfast.node.subject.router;

import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.subject.live.LiveMessage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** A queue that is bound for some subjects, and answers when the test says so. */
final class FakeQueues implements BoundQueues, BoundQueues.Sender {
    final Set<String> subjects = new HashSet<>();
    final List<CompletableFuture<Void>> sent = new ArrayList<>();

    @Override
    public Routed route(LiveMessage message) {
        return subjects.contains(message.subject().toString()) ? new Routed() {} : null;
    }

    @Override
    public BoundQueues.Sender open() {
        return this;
    }

    @Override
    public CompletableFuture<Void> send(Routed message) {
        sent.add(new CompletableFuture<>());
        return sent.get(sent.size() - 1);
    }

    @Override
    public CompletableFuture<Void> pause() {
        return null;
    }

    @Override
    public void relay(PartitionReplica replica) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> relayed(RequestContext context, GroupId partition) {
        throw new UnsupportedOperationException();
    }
}
