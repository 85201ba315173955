package io.holdfast.node.thinclient;

import com.google.common.collect.Comparators;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.ProducerToken;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.LogServices;
import io.holdfast.node.log.RecordConversion;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.MetadataRefresh;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.Operation;
import io.holdfast.node.request.Principal;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.LogRecord;
import io.holdfast.record.WallClock;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ProduceRequest;
import io.holdfast.v1.ProduceResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * The call Produce. Several attempts of one request can run at once, on different nodes. Each of them either stores nothing, or sends the
 * same batches as all others: see {@link ProduceBatch}. Any thread.
 */
final class ProduceOperation implements Operation<ProduceRequest, ProduceResponse> {
    /** A leader that is cut off may never answer. The client's retry goes to the next one. */
    private static final Duration ATTEMPT = Duration.ofSeconds(5);

    private static final long SPLIT_PAUSE_MS = 20;

    private final NodeContext node;
    private final LogServices log;
    private final MetadataRefresh refresh;
    private final ProducerTokens tokens;
    private final Executor afterSplit;

    ProduceOperation(NodeContext node, LogServices log, MetadataRefresh refresh) {
        this.node = node;
        this.log = log;
        this.refresh = refresh;
        this.tokens = new ProducerTokens(node, log);
        this.afterSplit = CompletableFuture.delayedExecutor(SPLIT_PAUSE_MS, TimeUnit.MILLISECONDS, node.executor());
    }

    @Override
    public CompletableFuture<ProduceResponse> run(RequestContext context, ProduceRequest request) {
        ProduceResults results = new ProduceResults(request.getRecordsCount(), request.getIsRetry());
        return FutureFailures.caught(() -> produce(context, request, results)).handle((next, failure) -> {
            if (failure != null) {
                throw RetryRule.applyTo(Errors.refusal(failure));
            }
            return ProduceResponse.newBuilder()
                    .setHeader(node.headers().header().setSessionToken(results.sessionToken()))
                    .setProducer(next.toByteString())
                    .addAllResults(results.all())
                    .build();
        });
    }

    /** Fills in the results, and completes with the next token. */
    private CompletableFuture<ProducerToken> produce(
            RequestContext context, ProduceRequest request, ProduceResults results) {
        if (request.getProducer().isEmpty()) {
            return newProducer(request);
        }
        ProducerToken token = ProducerTokens.parse(request.getProducer());
        if (knowsPartitions(request, token)) {
            return store(context, request, token, results);
        }
        return refresh.refreshed()
                .thenComposeAsync(
                        ok -> {
                            if (knowsPartitions(request, token)) {
                                return store(context, request, token, results);
                            }
                            results.sendNothing(
                                    Refusal.of(
                                            ErrorReason.ERROR_REASON_UNKNOWN_PRODUCER,
                                            "check which records are stored: the cluster was replaced or recovered during this request"));
                            return newProducer(request);
                        },
                        node.executor());
    }

    private CompletableFuture<ProducerToken> newProducer(ProduceRequest request) {
        return tokens.create(node.state().topic(request.getTopic()), request.getSequence());
    }

    private boolean knowsPartitions(ProduceRequest request, ProducerToken token) {
        return token.getClusterId().equals(node.state().publicClusterId())
                && node.state().topic(request.getTopic(), token.getTopicId()).getAssignmentsCount()
                        >= token.getKeysVersionsCount();
    }

    private CompletableFuture<ProducerToken> store(
            RequestContext context, ProduceRequest request, ProducerToken token, ProduceResults results) {
        TopicRow topic = node.state().topic(request.getTopic(), token.getTopicId());
        List<LogRecord> records = checked(topic, new TokenRules(topic.getName(), token), request, results);
        boolean isLimitLower = !request.getIsRetry() && tokens.batchBytesMax(topic) < token.getBatchBytesMax();
        if (records.size() < request.getRecordsCount() || isLimitLower) {
            // Another attempt may judge the records differently, so this one must not make batches of the others.
            return tokens.next(token, request.getSequence());
        }
        List<ProduceBatch> batches = ProduceBatch.divide(topic, token, request, records);
        RequestContext attempt = context.withDeadline(Comparators.min(ATTEMPT, context.left()));
        return GrpcFutures.all(batches.stream()
                        .map(batch -> batch.send(attempt, log.records()))
                        .toList())
                .thenComposeAsync(
                        answers -> {
                            for (int i = 0; i < batches.size(); i++) {
                                results.add(
                                        batches.get(i).group(), batches.get(i).places(), answers.get(i));
                            }
                            results.checkComplete();
                            // The metadata learn of a split only after its partition does.
                            return CompletableFuture.runAsync(
                                    () -> {}, results.haveKeysMoved() ? afterSplit : Runnable::run);
                        },
                        node.executor())
                .thenCompose(ok -> tokens.next(token, request.getSequence()));
    }

    /** The records that both the topic and the token permit. The leader would refuse the whole batch of an invalid one. */
    private List<LogRecord> checked(TopicRow topic, TokenRules rules, ProduceRequest request, ProduceResults results) {
        long nowMs = WallClock.millis();
        List<LogRecord> records = new ArrayList<>(request.getRecordsCount());
        Map<Integer, Refusal> invalid = new HashMap<>();
        boolean othersMaySend = true;
        for (int i = 0; i < request.getRecordsCount(); i++) {
            try {
                LogRecord record = RecordConversion.toLog(request.getRecords(i), nowMs);
                log.appends()
                        .checkRecord(topic, Principal.ANONYMOUS, record, nowMs); // tokens have the limit of clients
                if (rules.permits(record)) {
                    records.add(record);
                } else {
                    othersMaySend = false;
                }
            } catch (Refusal why) {
                invalid.put(i, why);
                othersMaySend = othersMaySend && rules.mayPermit(request.getRecords(i), nowMs);
            }
        }
        results.refuse(invalid, othersMaySend);
        return records;
    }
}
