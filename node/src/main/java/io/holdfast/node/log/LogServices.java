package io.holdfast.node.log;

import io.holdfast.internal.v1.NodeProducerServiceGrpc;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.deletion.RecordHolders;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.transaction.TransactionGate;
import io.holdfast.v1.DescribeProducerRequest;
import io.holdfast.v1.DescribeProducerResponse;
import io.holdfast.v1.OpenProducerRequest;
import io.holdfast.v1.OpenProducerResponse;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.PublishResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Publishes, reads and restores records. Other features append and read through {@link #appends} and {@link #reads}. */
public final class LogServices {
    private final AppendValidator appends;
    private final RecordHolders holders;
    private final Trims trims;
    private final Reads reads;
    private final BackupOperations restores;
    private final LogOperations operations;

    /** @param isDiskFull whether the node must refuse new records */
    public LogServices(NodeContext node, TransactionGate transactions, BooleanSupplier isDiskFull) {
        appends = new AppendValidator(node.state(), node.config().limits(), node.metrics(), isDiskFull);
        holders = new RecordHolders(node.state(), isDiskFull);
        trims = new Trims(node, appends, holders);
        reads = new Reads(node);
        operations = new LogOperations(node, appends, reads, transactions);
        node.api().add(operations.service());
        restores = new BackupOperations(node, appends, holders);
        node.api().add(restores.service());
        node.api()
                .addInternal(ApiService.of(NodeProducerServiceGrpc.getServiceDescriptor())
                        .unary(
                                NodeProducerServiceGrpc.getPublishEncodedMethod(),
                                records()::publishEncoded,
                                records()::isQuick)
                        .build());
    }

    public AppendValidator appends() {
        return appends;
    }

    public RecordHolders holders() {
        return holders;
    }

    public Trims trims() {
        return trims;
    }

    public BatchWriter writer() {
        return operations.writer();
    }

    public RecordPublisher records() {
        return operations.records();
    }

    public BackupOperations restores() {
        return restores;
    }

    public Reads reads() {
        return reads;
    }

    /** The call Publish, for a feature that has checked the permissions and limits of its user. It may also throw its refusal. */
    public CompletableFuture<PublishResponse> publish(RequestContext context, PublishRequest request) {
        return records().publish(context, request);
    }

    /** The call DescribeProducer, without a check of permissions. It may also throw its refusal. */
    public CompletableFuture<DescribeProducerResponse> describeProducer(
            RequestContext context, DescribeProducerRequest request) {
        return operations.describeProducer(context, request);
    }

    /** The call OpenProducer, without a check of the permission for the name. It may also throw its refusal. */
    public CompletableFuture<OpenProducerResponse> openProducer(RequestContext context, OpenProducerRequest request) {
        return operations.openProducer(context, request);
    }

    /** The id of a new producer without a name. */
    public CompletableFuture<Long> newProducerId() {
        return operations.newProducerId();
    }

    /** The end offset of each partition of a topic. Fails if a partition has no leader, and gets none within the time of the request. */
    public CompletableFuture<List<Long>> ends(RequestContext context, TopicRow topic) {
        return ends(context, topic, Isolation.COMMITTED);
    }

    public CompletableFuture<List<Long>> ends(RequestContext context, TopicRow topic, Isolation isolation) {
        return operations.ends(context, topic, isolation);
    }

    /** Refuses new records from now on, so that leadership can be transferred. */
    public void drain() {
        appends.drain();
    }
}
