package io.holdfast.node.server;

import com.google.common.util.concurrent.RateLimiter;
import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.MetadataReplica;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.internal.v1.ActivateGroupsRequest;
import io.holdfast.internal.v1.ActivateGroupsResponse;
import io.holdfast.internal.v1.ActivatedGroup;
import io.holdfast.internal.v1.ConfirmHibernationRequest;
import io.holdfast.internal.v1.ConfirmHibernationResponse;
import io.holdfast.internal.v1.FetchCheckpointRequest;
import io.holdfast.internal.v1.FetchCheckpointResponse;
import io.holdfast.internal.v1.FollowMetadataRequest;
import io.holdfast.internal.v1.FollowMetadataResponse;
import io.holdfast.internal.v1.Formation;
import io.holdfast.internal.v1.HelloRequest;
import io.holdfast.internal.v1.HelloResponse;
import io.holdfast.internal.v1.HibernateGroupRequest;
import io.holdfast.internal.v1.HibernateGroupResponse;
import io.holdfast.internal.v1.HibernatedGroup;
import io.holdfast.internal.v1.LastEntriesRequest;
import io.holdfast.internal.v1.LastEntriesResponse;
import io.holdfast.internal.v1.LastEntry;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataResult;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.NodeServiceGrpc;
import io.holdfast.internal.v1.ReadTicksRequest;
import io.holdfast.internal.v1.ReadTicksResponse;
import io.holdfast.internal.v1.RegisterNodeCommand;
import io.holdfast.internal.v1.RegisterRequest;
import io.holdfast.internal.v1.RegisterResponse;
import io.holdfast.internal.v1.SealReplicaRequest;
import io.holdfast.internal.v1.SealReplicaResponse;
import io.holdfast.internal.v1.StandForElectionRequest;
import io.holdfast.internal.v1.StandForElectionResponse;
import io.holdfast.internal.v1.SubmitMetadataRequest;
import io.holdfast.internal.v1.SubmitMetadataResponse;
import io.holdfast.node.metadata.ClusterHealth;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.Greetings;
import io.holdfast.node.metadata.NodeDisk;
import io.holdfast.node.metadata.NodeIdentity;
import io.holdfast.node.metadata.OldFilesWatch;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.placement.HandOvers;
import io.holdfast.node.replica.Hibernation;
import io.holdfast.node.replica.LocalReplicas;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.ResponseStream;
import io.holdfast.node.request.StreamOperation;
import io.holdfast.record.WallClock;
import io.holdfast.v1.ErrorReason;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The operations that the nodes of a cluster call on each other. A node without a cluster answers Hello from the start. The other
 * operations are available when the node has its replicas. Any thread.
 */
public final class NodeOperations {
    private static final Logger LOG = LoggerFactory.getLogger(NodeOperations.class);
    private static final int DAMAGED_MAX = 1_000;

    private final NodeRow self;
    private final NodeIdentity identity;
    private final Greetings greetings;
    private final Executor senders;
    private final RateLimiter copyRate;
    private final Map<String, String> gatewayAddresses;
    private volatile @Nullable OldFilesWatch oldFiles;
    private volatile @Nullable Formation formation;
    private volatile @Nullable MetadataReplica metadata;
    private volatile @Nullable ClusterState state;
    private volatile @Nullable Hibernation hibernation;
    private volatile @Nullable HandOvers handOvers;

    /**
     * @param senders send checkpoints, and wait for disks and other nodes
     * @param copyBytesPerSecond limit for all transfers together
     * @param gatewayAddresses of this node, by the name of the gateway
     */
    public NodeOperations(
            NodeIdentity identity,
            Greetings greetings,
            Executor senders,
            long copyBytesPerSecond,
            Map<String, String> gatewayAddresses) {
        this.self = identity.self();
        this.identity = identity;
        this.greetings = greetings;
        this.senders = senders;
        this.copyRate = RateLimiter.create(copyBytesPerSecond);
        this.gatewayAddresses = gatewayAddresses;
    }

    /** Answers questions about this node's partitions from now on. */
    public void serve(Hibernation groups, HandOvers moves) {
        handOvers = moves;
        hibernation = groups;
    }

    /** Answers questions about ticks from now on. */
    public void serve(OldFilesWatch watch) {
        oldFiles = watch;
    }

    public void joined(Formation cluster, MetadataReplica replica, ClusterState clusterState) {
        clusterState.setGatewayAddresses(self.getNodeId(), gatewayAddresses);
        state = clusterState;
        metadata = replica;
        formation = cluster;
    }

    private CompletableFuture<HelloResponse> hello(RequestContext context, HelloRequest request) {
        HelloResponse.Builder response = HelloResponse.newBuilder()
                .setNode(self)
                .setServedLevel(FeatureLevel.SERVED)
                .putAllGatewayAddresses(gatewayAddresses);
        greetings.received(request);
        Formation cluster = formation;
        // An answer would say that the node has no cluster. A check of health needs only the incarnation.
        if (cluster == null && !identity.clusterId().isEmpty() && !request.getWantsHealth()) {
            throw Refusal.of(ErrorReason.ERROR_REASON_UNAVAILABLE, "try again in a moment: the node is starting");
        }
        MetadataReplica replica = metadata;
        ClusterState known = state;
        if (known != null) {
            response.setMetadataVersion(known.image().version());
            response.setProcess(known.processes().own());
            known.disks().own().ifPresent(response::setDisk);
            if (request.getLeasingNode() != 0) {
                known.leases().announced(request.getLeasingNode());
            }
            response.addAllLeasingNodes(
                    known.leases().holders(known.image().nodes().keySet()));
            known.damaged().here().keySet().stream().limit(DAMAGED_MAX).forEach(group -> {
                ByteString id = ByteString.copyFrom(group.bytes());
                response.addDamagedGroupIds(id);
                if (known.damaged().isStoppedHere(group)) {
                    response.addStoppedGroupIds(id);
                }
            });
            response.setRemoved(known.image().clusterNodes().isRemoved(request.getNode()));
        }
        if (request.getWantsHealth()) {
            response.setHealth(
                    known == null ? ClusterHealth.NOT_EXAMINED : known.health().report(self.getNodeId()));
            NodeDisk disk = known == null ? null : known.space().of(self.getNodeId());
            if (disk != null) {
                response.setSpace(disk.toReport());
            }
        }
        if (cluster != null && replica != null) {
            response.setFormation(cluster).setMetadataLeaderNode(replica.leaderNode());
            if (replica.image().engines().hasChanged()) {
                response.getFormationBuilder().setHasChangedEngine(true);
            }
            replica.voters().forEach(peer -> response.addMetadataPeers(MetadataImage.row(peer)));
        }
        return CompletableFuture.completedFuture(response.build());
    }

    /** The operations, by method. */
    public ApiService service() {
        return ApiService.of(NodeServiceGrpc.getServiceDescriptor())
                .unary(NodeServiceGrpc.getHelloMethod(), this::hello)
                .unary(NodeServiceGrpc.getReadTicksMethod(), this::readTicks)
                .unary(NodeServiceGrpc.getRegisterMethod(), this::register)
                .unary(NodeServiceGrpc.getSubmitMetadataMethod(), this::submitMetadata)
                .unary(NodeServiceGrpc.getFollowMetadataMethod(), this::followMetadata)
                .unary(NodeServiceGrpc.getLastEntriesMethod(), this::lastEntries)
                .unary(NodeServiceGrpc.getActivateGroupsMethod(), this::activateGroups)
                .unary(NodeServiceGrpc.getStandForElectionMethod(), this::standForElection)
                .unary(NodeServiceGrpc.getHibernateGroupMethod(), this::hibernateGroup)
                .unary(NodeServiceGrpc.getConfirmHibernationMethod(), this::confirmHibernation)
                .unary(NodeServiceGrpc.getSealReplicaMethod(), this::sealReplica)
                .streaming(NodeServiceGrpc.getFetchCheckpointMethod(), StreamOperation.answering(this::fetchCheckpoint))
                .build();
    }

    private CompletableFuture<ReadTicksResponse> readTicks(RequestContext context, ReadTicksRequest request) {
        OldFilesWatch watch = oldFiles;
        return CompletableFuture.completedFuture(
                watch == null ? ReadTicksResponse.getDefaultInstance() : watch.answer(request, metadata));
    }

    private CompletableFuture<RegisterResponse> register(RequestContext context, RegisterRequest request) {
        MetadataReplica replica = ready();
        if (!replica.group().isLeader()) {
            int leader = replica.leaderNode();
            return CompletableFuture.completedFuture(RegisterResponse.newBuilder()
                    .setMetadataLeaderNode(leader)
                    .setMetadataLeaderAddress(replica.image().nodeAddress(leader))
                    .build());
        }
        NodeRow node = request.getNode();
        if (node.equals(replica.image().nodes().get(node.getNodeId()))) {
            return CompletableFuture.completedFuture(
                    RegisterResponse.newBuilder().setAccepted(true).build());
        }
        MetadataCommand command = MetadataCommand.newBuilder()
                .setNowMs(WallClock.millis())
                .setRegisterNode(RegisterNodeCommand.newBuilder().setNode(node))
                .build();
        return replica.submit(command).thenApply(reply -> {
            boolean accepted = reply.getResult() == MetadataResult.METADATA_RESULT_DONE;
            return RegisterResponse.newBuilder()
                    .setAccepted(accepted)
                    .setRemoved(reply.getResult() == MetadataResult.METADATA_RESULT_NODE_REMOVED)
                    .setRefusal(accepted ? "" : reply.getMessage())
                    .build();
        });
    }

    private CompletableFuture<SubmitMetadataResponse> submitMetadata(
            RequestContext context, SubmitMetadataRequest request) {
        MetadataReplica replica = ready();
        if (!replica.group().isLeader()) {
            return CompletableFuture.completedFuture(SubmitMetadataResponse.newBuilder()
                    .setNotLeader(true)
                    .setMetadataLeaderNode(replica.leaderNode())
                    .build());
        }
        return replica.submit(request.getCommand())
                .thenApply(reply ->
                        SubmitMetadataResponse.newBuilder().setReply(reply).build());
    }

    private CompletableFuture<FollowMetadataResponse> followMetadata(
            RequestContext context, FollowMetadataRequest request) {
        return ready().follow(request);
    }

    private MetadataReplica ready() {
        MetadataReplica replica = metadata;
        if (replica == null) {
            throw Refusal.of(ErrorReason.ERROR_REASON_UNAVAILABLE, "try again in a moment: the node is starting");
        }
        return replica;
    }

    private CompletableFuture<LastEntriesResponse> lastEntries(RequestContext context, LastEntriesRequest request) {
        LastEntriesResponse.Builder response = LastEntriesResponse.newBuilder();
        for (ByteString id : request.getGroupIdsList()) {
            ReplicatedGroup handle = handle(GroupId.of(id.toByteArray()));
            EntryId end = handle == null ? EntryId.NONE : handle.logEnd();
            response.addEntries(LastEntry.newBuilder().setTerm(end.term()).setIndex(end.index()));
        }
        return CompletableFuture.completedFuture(response.build());
    }

    private @Nullable ReplicatedGroup handle(GroupId group) {
        MetadataReplica replica = metadata;
        ClusterState cluster = state;
        if (replica == null || cluster == null) {
            return null;
        }
        PartitionReplica partition = cluster.replica(group);
        return group.isPartition() ? (partition == null ? null : partition.group()) : replica.group();
    }

    private CompletableFuture<ActivateGroupsResponse> activateGroups(
            RequestContext context, ActivateGroupsRequest request) {
        Hibernation groups = partitionsReady();
        List<CompletableFuture<ActivatedGroup>> activated = new ArrayList<>();
        for (ByteString id : request.getGroupIdsList()) {
            activated.add(groups.onActivate(group(id)));
        }
        return GrpcFutures.all(activated)
                .thenApply(all ->
                        ActivateGroupsResponse.newBuilder().addAllGroups(all).build());
    }

    private CompletableFuture<StandForElectionResponse> standForElection(
            RequestContext context, StandForElectionRequest request) {
        partitionsReady().onStand(group(request.getGroupId()));
        return CompletableFuture.completedFuture(StandForElectionResponse.getDefaultInstance());
    }

    private CompletableFuture<HibernateGroupResponse> hibernateGroup(
            RequestContext context, HibernateGroupRequest request) {
        LastEntry last = request.getLastEntry();
        boolean hibernates = partitionsReady()
                .onHibernate(group(request.getGroupId()), request.getTerm(), LocalReplicas.logEnd(last));
        return CompletableFuture.completedFuture(
                HibernateGroupResponse.newBuilder().setHibernates(hibernates).build());
    }

    private CompletableFuture<ConfirmHibernationResponse> confirmHibernation(
            RequestContext context, ConfirmHibernationRequest request) {
        partitionsReady();
        ConfirmHibernationResponse.Builder response =
                ConfirmHibernationResponse.newBuilder().setIncarnation(self.getIncarnation());
        ClusterState cluster = state;
        for (HibernatedGroup asked : request.getGroupsList()) {
            PartitionReplica replica = cluster == null ? null : cluster.replica(group(asked.getGroupId()));
            LastEntry last = asked.getLastEntry();
            response.addConfirmed(replica != null && replica.hibernatesAt(LocalReplicas.logEnd(last)));
        }
        return CompletableFuture.completedFuture(response.build());
    }

    private CompletableFuture<SealReplicaResponse> sealReplica(RequestContext context, SealReplicaRequest request) {
        HandOvers moves = handOvers;
        if (moves == null) {
            throw Refusal.of(ErrorReason.ERROR_REASON_UNAVAILABLE, "try again in a moment: the node is starting");
        }
        return moves.onSeal(
                        group(request.getGroupId()),
                        request.getHandOver(),
                        LocalReplicas.logEnd(request.getLastEntry()))
                .thenApply(isSealed -> SealReplicaResponse.newBuilder()
                        .setIsSealed(isSealed)
                        .setIncarnation(self.getIncarnation())
                        .build());
    }

    private Hibernation partitionsReady() {
        Hibernation groups = hibernation;
        if (groups == null) {
            throw Refusal.of(ErrorReason.ERROR_REASON_UNAVAILABLE, "try again in a moment: the node is starting");
        }
        return groups;
    }

    private static GroupId group(ByteString id) {
        return GroupId.of(id.toByteArray());
    }

    private void fetchCheckpoint(
            RequestContext context, FetchCheckpointRequest request, ResponseStream<FetchCheckpointResponse> call) {
        CheckpointSender sender = new CheckpointSender(call, copyRate);
        senders.execute(() -> {
            try {
                GroupId group = GroupId.of(request.getGroupId().toByteArray());
                if (group.isPartition()) {
                    ClusterState cluster = state;
                    PartitionReplica replica = cluster == null ? null : cluster.replica(group);
                    if (replica == null) {
                        throw new IOException("this node has no replica of " + group);
                    }
                    replica.sendCheckpoint(request, sender::send);
                } else {
                    ready().sendCheckpoint(request.getMinIndex(), sender::send);
                }
                call.end();
            } catch (IOException | RuntimeException e) {
                LOG.info("could not send a checkpoint: {}", e.getMessage());
                if (!call.isCancelled()) {
                    call.fail(Refusal.of(ErrorReason.ERROR_REASON_UNAVAILABLE, String.valueOf(e.getMessage())));
                }
            }
        });
    }
}
