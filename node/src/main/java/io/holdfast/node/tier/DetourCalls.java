package io.holdfast.node.tier;

import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.consensus.tier.ObjectCache;
import io.holdfast.internal.v1.DownloadRangeRequest;
import io.holdfast.internal.v1.DownloadRangeResponse;
import io.holdfast.internal.v1.TierDetourServiceGrpc;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.storage.log.Checksums;
import io.holdfast.storage.tier.ObjectRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import org.jspecify.annotations.Nullable;

/** Both ends of the calls for {@link Detours}. A node serves them only from the store, so they form no circle. Any thread. */
final class DetourCalls implements Detours.Nodes, AutoCloseable {
    private static final int THREADS = 8;
    private static final int WAITING_MAX = 64;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final NodeContext node;
    private final ObjectCache.Source store;
    private final ThreadPoolExecutor threads = ThreadPools.upTo(THREADS, ThreadPools.daemons("tier-detour-%d"));

    DetourCalls(NodeContext node, ObjectCache.Source store) {
        this.node = node;
        this.store = store;
        node.api()
                .addInternal(ApiService.of(TierDetourServiceGrpc.getServiceDescriptor())
                        .unary(TierDetourServiceGrpc.getDownloadRangeMethod(), this::serve)
                        .build());
    }

    @Override
    public List<Integer> others() {
        List<Integer> others = new ArrayList<>(node.state().image().nodes().keySet());
        others.removeIf(id -> id == node.state().nodeId() || node.state().isDown(id));
        Collections.shuffle(others);
        return others;
    }

    @Override
    public @Nullable ByteBuffer download(int other, ObjectRange range) {
        DownloadRangeRequest request = DownloadRangeRequest.newBuilder()
                .setName(range.name())
                .setPosition(range.position())
                .setBytes(range.bytes())
                .setCrc(range.crc())
                .build();
        return node.forwarder()
                .ask(
                        other,
                        TIMEOUT,
                        () -> serve(node.ownRequest(), request),
                        to -> TierDetourServiceGrpc.newFutureStub(to).downloadRange(request))
                .join()
                .map(response -> ByteBuffer.wrap(response.getContent().toByteArray()))
                .filter(bytes -> Checksums.crc32c(bytes.duplicate()) == range.crc())
                .orElse(null);
    }

    private CompletableFuture<DownloadRangeResponse> serve(RequestContext context, DownloadRangeRequest request) {
        if (threads.getQueue().size() >= WAITING_MAX) {
            throw Refusal.storeFails("ask another node: too many downloads wait here", RETRY_AFTER);
        }
        ObjectRange range =
                new ObjectRange(request.getName(), request.getPosition(), request.getBytes(), request.getCrc());
        return CompletableFuture.supplyAsync(
                () -> {
                    context.checkAwaited();
                    try {
                        return DownloadRangeResponse.newBuilder()
                                .setContent(UnsafeByteOperations.unsafeWrap(store.download(range)))
                                .build();
                    } catch (IOException e) {
                        throw Refusal.storeFails("ask another node: the store fails: " + e.getMessage(), RETRY_AFTER);
                    }
                },
                threads);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
