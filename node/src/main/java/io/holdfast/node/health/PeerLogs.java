package io.holdfast.node.health;

import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.internal.v1.LastEntriesRequest;
import io.holdfast.internal.v1.LastEntriesResponse;
import io.holdfast.node.health.ReplicaProgress.Target;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.peer.NodeChannels;
import io.holdfast.node.replica.LocalReplicas;
import io.holdfast.v1.ReplicaState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Asks the other nodes how far their Raft logs reach, with one call to each. That activates no group, and all versions answer it. */
final class PeerLogs {
    private static final long ANSWER_MS = 2_000;

    private final ClusterState state;
    private final NodeChannels channels;

    PeerLogs(ClusterState state, NodeChannels channels) {
        this.state = state;
        this.channels = channels;
    }

    /** The most complete log of each group on the other nodes that are up. Lacks the groups for which such a node has not answered. Blocks. */
    Map<GroupId, Target> targets(List<ReplicatedGroup> groups, long nowNanos) {
        Map<GroupId, Target> targets = new HashMap<>();
        Map<Integer, List<GroupId>> questions = new HashMap<>();
        for (ReplicatedGroup group : groups) {
            List<Peer> members = group.members();
            Set<Integer> others = new HashSet<>(state.placement(group.group()));
            members.forEach(member -> others.add(member.nodeId()));
            others.removeIf(node ->
                    node == state.nodeId() || state.health().ofNode(node) != ReplicaState.REPLICA_STATE_IN_SYNC);
            others.forEach(node ->
                    questions.computeIfAbsent(node, added -> new ArrayList<>()).add(group.group()));
            long asked = members.stream()
                    .filter(member -> others.contains(member.nodeId()))
                    .count();
            targets.put(group.group(), new Target(EntryId.NONE, 2 * (asked + 1) > members.size(), nowNanos));
        }
        Map<Integer, CompletableFuture<LastEntriesResponse>> calls = new HashMap<>();
        questions.forEach((node, asked) -> calls.put(node, ask(node, asked)));
        calls.forEach((node, call) -> raise(targets, questions.getOrDefault(node, List.of()), call.join()));
        return targets;
    }

    private CompletableFuture<LastEntriesResponse> ask(int node, List<GroupId> groups) {
        LastEntriesRequest.Builder request = LastEntriesRequest.newBuilder();
        groups.forEach(group -> request.addGroupIds(UnsafeByteOperations.unsafeWrap(group.bytes())));
        String address = state.nodeAddress(node);
        LastEntriesResponse none = LastEntriesResponse.getDefaultInstance();
        return address.isEmpty()
                ? CompletableFuture.completedFuture(none)
                : channels.ask(address, ANSWER_MS, stub -> stub.lastEntries(request.build()))
                        .exceptionally(failure -> none);
    }

    private static void raise(Map<GroupId, Target> targets, List<GroupId> asked, LastEntriesResponse answer) {
        if (answer.getEntriesCount() != asked.size()) {
            asked.forEach(targets::remove);
            return;
        }
        for (int i = 0; i < asked.size(); i++) {
            EntryId end = LocalReplicas.logEnd(answer.getEntries(i));
            targets.computeIfPresent(
                    asked.get(i),
                    (group, best) -> end.compareTo(best.end()) > 0
                            ? new Target(end, best.isOfMajority(), best.askedNanos())
                            : best);
        }
    }
}
