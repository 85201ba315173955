package io.holdfast.protocols.mqtt.session.store;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.session.SessionParts;
import io.holdfast.internal.v1.DeliveryProgress;
import io.holdfast.internal.v1.ReadSessionsRequest;
import io.holdfast.internal.v1.ReadSessionsResponse;
import io.holdfast.internal.v1.SessionRow;
import io.holdfast.internal.v1.SessionStep;
import io.holdfast.internal.v1.TopicOffsets;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.internal.v1.WriteSessionsRequest;
import io.holdfast.node.log.LogServices;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.ClusterClients;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.Page;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.DeleteSessionRequest;
import io.holdfast.v1.DeleteSessionResponse;
import io.holdfast.v1.DescribeSessionRequest;
import io.holdfast.v1.DescribeSessionResponse;
import io.holdfast.v1.ListSessionsRequest;
import io.holdfast.v1.ListSessionsResponse;
import io.holdfast.v1.ResourceType;
import io.holdfast.v1.Session;
import io.holdfast.v1.SessionPosition;
import io.holdfast.v1.SessionServiceGrpc;
import io.holdfast.v1.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** The operations of {@code SessionService} on MQTT sessions. They ask the leaders of the shards. Any thread. */
final class SessionOperations {
    /** A description does not wait long for the ends of partitions. */
    private static final Duration ENDS_WAIT = Duration.ofSeconds(2);

    private final NodeContext node;
    private final LogServices log;
    private final SessionCoordinators leaders;
    private final SessionClaims claims;
    private final UnstoredSubscriptions unstored;

    SessionOperations(NodeContext node, LogServices log, SessionCoordinators leaders, SessionClaims claims) {
        this.node = node;
        this.log = log;
        this.leaders = leaders;
        this.claims = claims;
        this.unstored = new UnstoredSubscriptions(new ClusterClients(node));
    }

    ApiService service() {
        SessionBackups backups = new SessionBackups(node, log, leaders);
        return ApiService.of(SessionServiceGrpc.getServiceDescriptor())
                .unary(SessionServiceGrpc.getListSessionsMethod(), this::list)
                .unary(SessionServiceGrpc.getDescribeSessionMethod(), this::describe)
                .unary(SessionServiceGrpc.getDeleteSessionMethod(), this::delete)
                .unary(SessionServiceGrpc.getExportSessionsMethod(), backups::export)
                .unary(SessionServiceGrpc.getRestoreSessionsMethod(), backups::restore)
                .build();
    }

    private CompletableFuture<ListSessionsResponse> list(RequestContext context, ListSessionsRequest request) {
        int size = Page.size(request.getPageSize());
        ReadSessionsRequest read = ReadSessionsRequest.newBuilder()
                .setList(request.toBuilder().setPageSize(size))
                .build();
        return leaders.readAll(context, read)
                .thenApply(shards -> {
                    Page<Session> page = SessionPageMerge.join(
                            shards, ReadSessionsResponse::getSessionsList, Session::getClientId, size);
                    return ListSessionsResponse.newBuilder()
                            .setHeader(node.headers().header())
                            .addAllSessions(page.items())
                            .setNextPageToken(page.nextToken())
                            .setSessionCount(shards.stream()
                                    .mapToLong(ReadSessionsResponse::getSessionCount)
                                    .sum())
                            .setConnectedCount(shards.stream()
                                    .mapToLong(ReadSessionsResponse::getConnectedCount)
                                    .sum());
                })
                .thenCompose(page -> unstored.addTo(context, page));
    }

    private CompletableFuture<DescribeSessionResponse> describe(
            RequestContext context, DescribeSessionRequest request) {
        ReadSessionsRequest read = ReadSessionsRequest.newBuilder()
                .setShard(shardOf(request.getClientId()))
                .setClientId(request.getClientId())
                .build();
        return leaders.read(leaders.onBehalf(context), read).thenCompose(found -> {
            if (found.getRowsCount() == 0) {
                throw SessionErrors.notFound(request.getClientId());
            }
            SessionRow row = found.getRows(0);
            DeliveryProgress progress = SessionParts.progress(row);
            DescribeSessionResponse.Builder response = DescribeSessionResponse.newBuilder()
                    .setHeader(node.headers().header())
                    .setSession(found.getSessions(0))
                    .setSentInFlight(progress.getFlightsCount())
                    .setReceivedInFlight(row.getReceivedCount());
            SessionParts.subscriptions(row)
                    .getSubscriptionsList()
                    .forEach(one -> response.addSubscriptions(SessionParts.view(one)));
            return GrpcFutures.all(progress.getPositionsList().stream()
                            .map(offsets -> positions(context, offsets))
                            .toList())
                    .thenCompose(topics -> {
                        topics.forEach(response::addAllPositions);
                        return unstored.addTo(context, response);
                    });
        });
    }

    /** None for a topic that was deleted, or that the caller may not see. */
    private CompletableFuture<List<SessionPosition>> positions(RequestContext context, TopicOffsets offsets) {
        TopicRow topic = node.state().image().topic(offsets.getTopicId());
        if (topic == null
                || !node.access().maySee(context.principal(), ResourceType.RESOURCE_TYPE_TOPIC, topic.getName())) {
            return CompletableFuture.completedFuture(List.of());
        }
        return log.ends(context.withDeadline(ENDS_WAIT), topic)
                .exceptionally(unreachable -> List.of())
                .thenApply(ends -> IntStream.range(0, offsets.getOffsetsCount())
                        .mapToObj(partition -> {
                            SessionPosition.Builder position = SessionPosition.newBuilder()
                                    .setPartition(TopicPartition.newBuilder()
                                            .setTopic(topic.getName())
                                            .setTopicId(topic.getTopicId())
                                            .setPartition(partition))
                                    .setOffset(offsets.getOffsets(partition));
                            return (partition < ends.size() ? position.setEndOffset(ends.get(partition)) : position)
                                    .build();
                        })
                        .toList());
    }

    private CompletableFuture<DeleteSessionResponse> delete(RequestContext context, DeleteSessionRequest request) {
        String clientId = request.getClientId();
        WriteSessionsRequest write = WriteSessionsRequest.newBuilder()
                .setShard(shardOf(clientId))
                .addSteps(SessionStep.newBuilder().setDelete(clientId))
                .build();
        return leaders.write(leaders.onBehalf(context), write)
                .thenCompose(written -> {
                    SessionErrors.check(written.getResults(0).getVerdict(), clientId);
                    return claims.endConnection(clientId, written.getResults(0).getAnswers(0), true);
                })
                .thenApply(ended -> DeleteSessionResponse.newBuilder()
                        .setHeader(node.headers().header())
                        .build());
    }

    private TopicPartition shardOf(String clientId) {
        SessionClaims.checkClientId(clientId);
        GroupId shard = leaders.find(clientId);
        if (shard == null) {
            throw SessionErrors.notFound(clientId);
        }
        return SessionCoordinators.named(shard);
    }
}
