package io.holdfast.node.gateway.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.gateway.EmbeddedGateways;
import io.holdfast.node.gateway.GatewayOperations;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.ApiRegistry;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.LookupOffsetsResponse;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.StoredRecord;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpContent;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A client that follows many partitions: each small record comes with its position in all of them, which is much longer. */
class LongPositionsTest {
    private static final int RECORDS = 2_000;
    private static final int BYTES_MAX = 2 << 20;

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final GatewayOperations operations = new GatewayOperations(null);

    /** Partition 0 has small records, and the others have none. */
    private static CompletableFuture<ReadResponse> read(RequestContext context, ReadRequest request) {
        long offset = request.getStart().getOffset();
        if (request.getPartition().getPartition() > 0 || offset == RECORDS) {
            return new CompletableFuture<>();
        }
        ReadResponse.Builder response = ReadResponse.newBuilder().setNextOffset(RECORDS);
        for (long i = offset; i < RECORDS; i++) {
            response.addRecords(StoredRecord.newBuilder().setOffset(i));
        }
        return CompletableFuture.completedFuture(response.build());
    }

    @Test
    void shouldSendLittleAtOnce() {
        operations
                .remembering(new ApiRegistry() {
                    @Override
                    public void add(ApiService service) {}

                    @Override
                    public void addInternal(ApiService service) {}
                })
                .add(ApiService.of(LogServiceGrpc.getServiceDescriptor())
                        .unary(LogServiceGrpc.getReadMethod(), LongPositionsTest::read)
                        .unary(
                                LogServiceGrpc.getLookupOffsetsMethod(),
                                (context, request) ->
                                        CompletableFuture.completedFuture(LookupOffsetsResponse.getDefaultInstance()))
                        .build());
        TreeMap<Integer, Long> next = new TreeMap<>();
        for (int partition = 0; partition < Positions.PARTITIONS_MAX; partition++) {
            next.put(partition, partition == 0 ? 0 : Long.MAX_VALUE);
        }
        new TopicFollow(
                        EmbeddedGateways.context(new ClusterState("cluster", 1), operations, channel.eventLoop()),
                        RequestContext.ofNode(1),
                        new TopicFollow.Choice("topic", Set.of(), List.of()),
                        new Positions(7, next),
                        new MessageJson(RecordFormat.TEXT),
                        new EventStream(channel, new CompletableFuture<>(), (written, bytes) -> {}))
                .start();
        channel.runPendingTasks();

        int records = 0;
        for (HttpContent part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
            assertThat(part.content().readableBytes()).isLessThan(BYTES_MAX);
            records += part.content()
                            .toString(java.nio.charset.StandardCharsets.UTF_8)
                            .split("\"offset\"", -1)
                            .length
                    - 1;
            part.release();
        }
        assertThat(records).isEqualTo(RECORDS);
    }
}
