package io.holdfast.client;

import io.holdfast.client.grpc.ClusterMessages;
import io.holdfast.client.grpc.CommonMessages;
import io.holdfast.client.grpc.EngineMessages;
import io.holdfast.client.grpc.MetricMessages;
import io.holdfast.v1.ClusterServiceGrpc;
import io.holdfast.v1.DescribeClusterRequest;
import io.holdfast.v1.DescribeEngineRequest;
import io.holdfast.v1.GetMetricHistoryRequest;
import io.holdfast.v1.GetScrubStatusRequest;
import io.holdfast.v1.ListBacklogsRequest;
import io.holdfast.v1.ListBacklogsResponse;
import io.holdfast.v1.ListEventsRequest;
import io.holdfast.v1.MetricServiceGrpc;
import io.holdfast.v1.RaiseFeatureLevelRequest;
import io.holdfast.v1.ScrubServiceGrpc;
import io.holdfast.v1.SetEngineRequest;
import io.holdfast.v1.SetNodeStateRequest;
import io.holdfast.v1.StartScrubRequest;
import java.time.Duration;
import java.util.List;

/** Describes and manages the nodes of the cluster. Methods block and throw {@link HoldfastException}. Thread-safe. */
public final class ClusterAdmin {
    private static final DescribeClusterRequest DESCRIBE =
            DescribeClusterRequest.newBuilder().setReplicas(true).build();

    private final UnaryCalls calls;

    ClusterAdmin(UnaryCalls calls) {
        this.calls = calls;
    }

    /** The cluster as the first node that answers sees it. */
    public ClusterDescription describe() {
        return ClusterMessages.description(
                calls.repeat(ClusterServiceGrpc::newBlockingStub, service -> service.describeCluster(DESCRIBE)));
    }

    /**
     * The cluster as this node sees it. The node asks no other node. Waits at most 2 s.
     *
     * @param address host:port
     */
    public ClusterDescription describe(String address) {
        return ClusterMessages.description(
                calls.ask(address, ClusterServiceGrpc::newBlockingStub, service -> service.describeCluster(DESCRIBE)));
    }

    /** Which replicas are up and have caught up, as the first node that answers sees it. Needs no majority. */
    public HealthDescription health() {
        return ClusterMessages.health(
                calls.repeat(ClusterServiceGrpc::newBlockingStub, service -> service.describeCluster(DESCRIBE)));
    }

    /**
     * The same as this node sees it. Waits at most 2 s.
     *
     * @param address host:port
     */
    public HealthDescription health(String address) {
        return ClusterMessages.health(
                calls.ask(address, ClusterServiceGrpc::newBlockingStub, service -> service.describeCluster(DESCRIBE)));
    }

    /**
     * Takes a node out of use, or back into use. The cluster moves the replicas in the background: {@link #describe()} shows how
     * many are left.
     *
     * @return what moves now
     * @throws HoldfastException NODE_NOT_FOUND
     */
    public ReplicaMoves setNodeState(int nodeId, NodeState state) {
        return setNodeState(nodeId, state, false);
    }

    /** What {@link #setNodeState} would move. Changes nothing. */
    public ReplicaMoves planNodeState(int nodeId, NodeState state) {
        return setNodeState(nodeId, state, true);
    }

    private ReplicaMoves setNodeState(int nodeId, NodeState state, boolean planOnly) {
        SetNodeStateRequest request = SetNodeStateRequest.newBuilder()
                .setNodeId(nodeId)
                .setState(ClusterMessages.toProto(state))
                .setPlanOnly(planOnly)
                .build();
        return ClusterMessages.moves(
                calls.repeat(ClusterServiceGrpc::newBlockingStub, service -> service.setNodeState(request)));
    }

    /**
     * Enables the features of a version that all nodes run. An earlier version cannot be installed afterwards.
     *
     * @return the level before the call, and the level of the cluster now
     */
    public FeatureLevels raiseFeatureLevel() {
        return raiseFeatureLevel(false);
    }

    /** What {@link #raiseFeatureLevel} would do. Changes nothing. */
    public FeatureLevels featureLevels() {
        return raiseFeatureLevel(true);
    }

    private FeatureLevels raiseFeatureLevel(boolean planOnly) {
        RaiseFeatureLevelRequest request =
                RaiseFeatureLevelRequest.newBuilder().setPlanOnly(planOnly).build();
        return ClusterMessages.featureLevels(
                calls.repeat(ClusterServiceGrpc::newBlockingStub, service -> service.raiseFeatureLevel(request)));
    }

    /** The engine of the partitions, how far a move to it is, and whether the load has outgrown Ratis. */
    public EngineStatus engine() {
        DescribeEngineRequest request = DescribeEngineRequest.getDefaultInstance();
        return EngineMessages.status(
                calls.repeat(ClusterServiceGrpc::newBlockingStub, service -> service.describeEngine(request)));
    }

    /**
     * Moves all partitions to an engine, also back in the middle of a move. The cluster moves them in the background: {@link #engine()}
     * shows how many are left.
     *
     * @throws HoldfastException INVALID_REQUEST if {@link #planEngine} has an obstacle
     */
    public EnginePlan setEngine(Engine engine) {
        return setEngine(engine, SetEngineRequest.newBuilder());
    }

    /**
     * The same as {@link #setEngine}, in spite of obstacles.
     *
     * @throws HoldfastException INVALID_REQUEST if the feature level is too low
     */
    public EnginePlan forceEngine(Engine engine) {
        return setEngine(engine, SetEngineRequest.newBuilder().setForce(true));
    }

    /** What {@link #setEngine} would do. Changes nothing. */
    public EnginePlan planEngine(Engine engine) {
        return setEngine(engine, SetEngineRequest.newBuilder().setPlanOnly(true));
    }

    private EnginePlan setEngine(Engine engine, SetEngineRequest.Builder how) {
        SetEngineRequest request = how.setEngine(EngineMessages.toProto(engine)).build();
        return EngineMessages.plan(
                calls.repeat(ClusterServiceGrpc::newBlockingStub, service -> service.setEngine(request)));
    }

    /** Continues partitions that have lost their majority. */
    public RecoveryAdmin recovery() {
        return new RecoveryAdmin(calls);
    }

    /**
     * What the cluster did and why, and on a secured cluster who asked for it, oldest first. It keeps the latest events.
     *
     * @param after number of the last event that the caller has; 0 for all events
     * @param wait how long to wait if there is no event; a few seconds at most
     */
    public List<ClusterEvent> events(long after, Duration wait) {
        ListEventsRequest request = ListEventsRequest.newBuilder()
                .setAfter(after)
                .setWait(CommonMessages.toProto(wait))
                .build();
        return calls
                .repeat(ClusterServiceGrpc::newBlockingStub, service -> service.listEvents(request))
                .getEventsList()
                .stream()
                .map(ClusterMessages::event)
                .toList();
    }

    /** The load of each node in the last hour, by node id. */
    public List<NodeMetrics> metrics() {
        GetMetricHistoryRequest request = GetMetricHistoryRequest.getDefaultInstance();
        return calls
                .repeat(MetricServiceGrpc::newBlockingStub, service -> service.getMetricHistory(request))
                .getNodesList()
                .stream()
                .map(MetricMessages::metrics)
                .toList();
    }

    /**
     * How much work groups have left.
     *
     * @param topic only the groups of this topic; empty: of all topics
     */
    public GroupBacklogs backlogs(String topic) {
        ListBacklogsRequest.Builder request = ListBacklogsRequest.newBuilder().setTopic(topic);
        return MetricMessages.backlogs(calls.pages(
                        MetricServiceGrpc::newBlockingStub,
                        (service, token) ->
                                service.listBacklogs(request.setPageToken(token).build()),
                        ListBacklogsResponse::getNextPageToken)
                .toList());
    }

    /**
     * Makes a node compare all its data with the checksums now. Nodes also do this by themselves every few days.
     *
     * @param address host:port
     */
    public ScrubStatus startScrub(String address) {
        return startScrub(address, false);
    }

    /** @param readsObjects whether the node also downloads all objects of the partitions that it leads */
    public ScrubStatus startScrub(String address, boolean readsObjects) {
        return ClusterMessages.scrubStatus(calls.ask(
                        address,
                        ScrubServiceGrpc::newBlockingStub,
                        service -> service.startScrub(StartScrubRequest.newBuilder()
                                .setReadObjects(readsObjects)
                                .build()))
                .getStatus());
    }

    /**
     * How far a node has compared its data with the checksums, and what damage it found.
     *
     * @param address host:port
     */
    public ScrubStatus scrubStatus(String address) {
        return ClusterMessages.scrubStatus(calls.ask(
                        address,
                        ScrubServiceGrpc::newBlockingStub,
                        service -> service.getScrubStatus(GetScrubStatusRequest.getDefaultInstance()))
                .getStatus());
    }
}
