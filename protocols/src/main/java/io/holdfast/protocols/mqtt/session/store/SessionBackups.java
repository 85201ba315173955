package io.holdfast.protocols.mqtt.session.store;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.ReadSessionsRequest;
import io.holdfast.internal.v1.ReadSessionsResponse;
import io.holdfast.internal.v1.SessionBackup;
import io.holdfast.internal.v1.SessionRow;
import io.holdfast.internal.v1.SessionStep;
import io.holdfast.internal.v1.SessionVerdict;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.internal.v1.WriteSessionsRequest;
import io.holdfast.internal.v1.WriteSessionsResponse;
import io.holdfast.node.log.LogServices;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.Page;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.ResponseSize;
import io.holdfast.v1.ExportSessionsRequest;
import io.holdfast.v1.ExportSessionsResponse;
import io.holdfast.v1.ExportedSession;
import io.holdfast.v1.RestoreSessionsRequest;
import io.holdfast.v1.RestoreSessionsResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Exports and restores MQTT sessions. Any thread. */
final class SessionBackups {
    private static final int SESSIONS_MAX = 1000;

    private final NodeContext node;
    private final LogServices log;
    private final SessionCoordinators leaders;

    SessionBackups(NodeContext node, LogServices log, SessionCoordinators leaders) {
        this.node = node;
        this.log = log;
        this.leaders = leaders;
    }

    CompletableFuture<ExportSessionsResponse> export(RequestContext context, ExportSessionsRequest request) {
        ReadSessionsRequest read = ReadSessionsRequest.newBuilder()
                .setExportAfter(request.getPageToken())
                .build();
        return leaders.readAll(context, read).thenApply(shards -> {
            Page<SessionRow> page = SessionPageMerge.join(
                    shards, ReadSessionsResponse::getRowsList, SessionRow::getClientId, SESSIONS_MAX);
            List<ExportedSession> all = page.items().stream()
                    .map(row -> ExportedSession.newBuilder()
                            .setClientId(row.getClientId())
                            .setCopied(row.getEpoch() == 0)
                            .setState(ExportedRows.of(row, this::nameOf).toBuilder()
                                    .addAllEndedClaims(
                                            ExportedClaims.of(row, node.state().image()))
                                    .build()
                                    .toByteString())
                            .build())
                    .toList();
            List<ExportedSession> fitting = ResponseSize.fitting(all);
            return ExportSessionsResponse.newBuilder()
                    .setHeader(node.headers().header())
                    .addAllSessions(fitting)
                    .setNextPageToken(
                            fitting.size() == all.size()
                                    ? page.nextToken()
                                    : fitting.get(fitting.size() - 1).getClientId())
                    .build();
        });
    }

    private @Nullable String nameOf(long topicId) {
        TopicRow topic = node.state().image().topic(topicId);
        return topic == null ? null : topic.getName();
    }

    CompletableFuture<RestoreSessionsResponse> restore(RequestContext context, RestoreSessionsRequest request) {
        if (request.getSessionsCount() > SESSIONS_MAX) {
            throw Refusal.invalid("restore at most " + SESSIONS_MAX + " sessions at once");
        }
        Set<Long> formerIds = Set.copyOf(request.getFormerTopicIdsList());
        List<SessionBackup> backups = request.getSessionsList().stream()
                .map(session -> ExportedRows.checked(session, leaders.operationBytesMax()))
                .map(backup -> formerIds.isEmpty() ? backup : ExportedRows.onlyIn(formerIds, backup))
                .toList();
        return ExportedClaims.restore(node, context, backups)
                .thenCompose(ok -> topics(context, backups))
                .thenCompose(topics -> {
                    List<SessionRow> rows = backups.stream()
                            .map(backup -> ExportedRows.restored(backup, topics))
                            .toList();
                    return GrpcFutures.all(rows.stream()
                                    .map(row -> leaders.findOrCreate(row.getClientId()))
                                    .toList())
                            .thenCompose(shards -> write(context, rows, shards, request.getReplace()));
                })
                .thenApply(restored -> RestoreSessionsResponse.newBuilder()
                        .setHeader(node.headers().header())
                        .setRestored(restored)
                        .setSkipped(backups.size() - restored)
                        .build());
    }

    /** Those of the named topics that exist. */
    private CompletableFuture<Map<String, ExportedRows.Topic>> topics(
            RequestContext context, List<SessionBackup> backups) {
        Map<String, ExportedRows.Topic> topics = new ConcurrentHashMap<>();
        return GrpcFutures.all(backups.stream()
                        .flatMap(backup -> backup.getTopicsMap().values().stream())
                        .distinct()
                        .flatMap(name -> Stream.ofNullable(node.state().image().topic(name)))
                        .map(topic -> log.ends(context, topic)
                                .thenAccept(ends ->
                                        topics.put(topic.getName(), new ExportedRows.Topic(topic.getTopicId(), ends))))
                        .toList())
                .thenApply(ok -> topics);
    }

    /** Completes with the number of sessions that did not exist. */
    private CompletableFuture<Integer> write(
            RequestContext context, List<SessionRow> rows, List<GroupId> shards, boolean replaces) {
        Map<GroupId, WriteSessionsRequest.Builder> writes = new HashMap<>();
        for (int i = 0; i < rows.size(); i++) {
            WriteSessionsRequest.Builder write = writes.computeIfAbsent(
                    shards.get(i),
                    shard -> WriteSessionsRequest.newBuilder().setShard(SessionCoordinators.named(shard)));
            SessionWriteParts.of(rows.get(i), leaders.quota(), leaders.operationBytesMax())
                    .forEach(part -> write.addStepsBuilder()
                            .setRestore(part.toBuilder().setReplaces(replaces && !part.getContinues())));
        }
        return GrpcFutures.all(writes.values().stream()
                        .map(write -> leaders.write(leaders.onBehalf(context), write.build())
                                .thenApply(response -> countRestored(write.getStepsList(), response)))
                        .toList())
                .handle((counts, failure) -> {
                    if (failure != null) {
                        throw Errors.refusal(failure).withUnknownOutcome();
                    }
                    return counts.stream().mapToInt(count -> count).sum();
                });
    }

    private static int countRestored(List<SessionStep> steps, WriteSessionsResponse response) {
        int count = 0;
        for (int i = 0; i < steps.size(); i++) {
            SessionRow part = steps.get(i).getRestore().getRow();
            SessionVerdict verdict = response.getResults(i).getVerdict();
            if (verdict != SessionVerdict.SESSION_VERDICT_EXISTS) {
                SessionErrors.check(verdict, part.getClientId());
                count += part.getMissingPages() == 0 ? 1 : 0;
            }
        }
        return count;
    }
}
