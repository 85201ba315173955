package io.holdfast.node.stream;

import io.holdfast.node.log.LogServices;
import io.holdfast.node.log.StreamReads;
import io.holdfast.node.queue.IdleQueueGroups;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.MetadataRefresh;
import io.holdfast.node.request.NodeContext;
import io.holdfast.v1.StreamServiceGrpc;

/** Adds the service of streams, and applies the limits of those that this node leads. */
public final class StreamServices implements AutoCloseable {
    private final StreamLeaders leaders;

    public StreamServices(NodeContext node, LogServices log, IdleQueueGroups idle) {
        MetadataRefresh metadata = new MetadataRefresh(node.state(), node.metadata(), node.executor());
        leaders = new StreamLeaders(new StreamLeader.Resources(node, metadata, log.holders()));
        StreamOperations operations = new StreamOperations(node, log.appends(), leaders, idle);
        node.api()
                .add(ApiService.of(StreamServiceGrpc.getServiceDescriptor())
                        .unary(StreamServiceGrpc.getDescribeStreamMethod(), operations::describe)
                        .unary(StreamServiceGrpc.getFindRecordsMethod(), new StreamReads(node, log.reads())::find)
                        .unary(StreamServiceGrpc.getDeleteRecordMethod(), operations::delete)
                        .unary(StreamServiceGrpc.getPurgeStreamMethod(), operations::purge)
                        .unary(StreamServiceGrpc.getListGapsMethod(), operations::listGaps)
                        .unary(StreamServiceGrpc.getCopyGapsMethod(), operations::copyGaps)
                        .unary(StreamServiceGrpc.getDescribeStreamConsumerMethod(), operations::describeConsumer)
                        .build());
    }

    @Override
    public void close() {
        leaders.close();
    }
}
