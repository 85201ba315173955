package io.holdfast.node.tier;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.CharMatcher;
import com.google.common.io.ByteSource;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.Tier;
import io.holdfast.consensus.metadata.TierRules;
import io.holdfast.consensus.raft.ClusterIds;
import io.holdfast.internal.v1.FindObjectRequest;
import io.holdfast.internal.v1.FindObjectResponse;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataResult;
import io.holdfast.internal.v1.TierMetadataCommand;
import io.holdfast.internal.v1.TierNodeServiceGrpc;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.config.DataDirectories;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.storage.tier.ObjectStore;
import io.holdfast.v1.AdoptTierRequest;
import io.holdfast.v1.AdoptTierResponse;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.GetTierRequest;
import io.holdfast.v1.GetTierResponse;
import io.holdfast.v1.ResourceType;
import io.holdfast.v1.SetTierRequest;
import io.holdfast.v1.SetTierResponse;
import io.holdfast.v1.TierServiceGrpc;
import io.holdfast.v1.TierStore;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The operations of TierService. Any thread; the store is used on other threads. */
final class TierOperations implements AutoCloseable {
    private static final int CHARS_MAX = 500;
    /** A key of S3 has at most 1,024 bytes, and the name of an object takes the rest. */
    private static final int BUCKET_PLACE_BYTES = 800;

    private static final int CHECKS_MAX = 4;
    private static final ByteSource MARKER = ByteSource.wrap(
            "A cluster of Holdfast keeps records here. Do not delete or change anything.\n".getBytes(UTF_8));

    private final NodeContext node;
    private final TierOwnership ownership;

    /** Has no queue, so a store that hangs takes only these threads. */
    private final ExecutorService checks = new ThreadPoolExecutor(
            0, CHECKS_MAX, 1, TimeUnit.SECONDS, new SynchronousQueue<>(), ThreadPools.daemons("tier-check-%d"));

    private interface StoreUse {
        void run(ObjectStore store) throws IOException;
    }

    TierOperations(NodeContext node, TierOwnership ownership, StoreWatch watch) {
        this.node = node;
        this.ownership = ownership;
        node.api()
                .add(ApiService.of(TierServiceGrpc.getServiceDescriptor())
                        .unary(TierServiceGrpc.getSetTierMethod(), this::set)
                        .unary(TierServiceGrpc.getGetTierMethod(), this::get)
                        .unary(TierServiceGrpc.getAdoptTierMethod(), this::adopt)
                        .build());
        node.api()
                .addInternal(ApiService.of(TierNodeServiceGrpc.getServiceDescriptor())
                        .unary(TierNodeServiceGrpc.getFindObjectMethod(), (context, request) -> find(request))
                        .unary(TierNodeServiceGrpc.getTryStoreMethod(), (context, request) -> watch.tryHere())
                        .unary(
                                TierNodeServiceGrpc.getConfirmHomeMethod(),
                                (context, request) -> ownership.confirm(request))
                        .build());
    }

    private CompletableFuture<SetTierResponse> set(RequestContext context, SetTierRequest request) {
        TierStore wanted = normalized(request.getStore());
        return node.metadata()
                .current(context.left())
                .thenCompose(image -> {
                    TierRules.check(TierRules.ofStore(image.tier(), wanted));
                    boolean isMoved = !image.tier().topics().isEmpty()
                            && !image.tier().store().equals(wanted);
                    return use(wanted, store -> {
                        mark(context, store, wanted, isMoved);
                        if (!image.tier().store().getPlace().equals(wanted.getPlace())) {
                            ownership.settle();
                        }
                    });
                })
                .thenCompose(
                        ok -> submit(context, TierMetadataCommand.newBuilder().setSetStore(wanted)))
                .thenApply(ok -> SetTierResponse.newBuilder()
                        .setHeader(node.headers().header())
                        .build());
    }

    private static TierStore normalized(TierStore store) {
        String place = CharMatcher.is('/').trimTrailingFrom(store.getPlace());
        String both = place + store.getEndpoint();
        if (Math.max(place.length(), store.getEndpoint().length()) > CHARS_MAX
                || CharMatcher.javaIsoControl().matchesAnyOf(both)) {
            throw Refusal.invalid("use at most " + CHARS_MAX
                    + " characters and no control character in the place and in the endpoint");
        }
        TierStore normalized = store.toBuilder().setPlace(place).build();
        if (TierStores.isBucket(normalized) && place.getBytes(UTF_8).length > BUCKET_PLACE_BYTES) {
            throw Refusal.invalid("use a shorter prefix: with more than " + BUCKET_PLACE_BYTES
                    + " bytes in the place, the keys of objects are too long for S3");
        }
        if (!TierStores.isBucket(normalized) && !place.startsWith("/")) {
            throw Refusal.invalid("use s3://BUCKET/PREFIX, or the absolute path of a folder that all nodes share, not '"
                    + store.getPlace() + "'");
        }
        if (!TierStores.isBucket(normalized) && !store.getEndpoint().isEmpty()) {
            throw Refusal.invalid("remove the endpoint: a folder has none");
        }
        if (!store.getEndpoint().matches("|(?i)https?://.+")) {
            throw Refusal.invalid("begin the endpoint with https:// or http://");
        }
        if (store.getEndpoint().contains("@")) {
            throw Refusal.invalid(
                    "remove the user from the endpoint: each node finds its credentials as AWS's tools do");
        }
        return normalized;
    }

    /** The marker comes last, so that a folder of only this node does not get it. A node that is down needs it before it writes. */
    private void mark(RequestContext context, ObjectStore store, TierStore wanted, boolean isMoved) throws IOException {
        String marker = MarkedStore.marker(node.state().clusterId());
        if (isMoved && !MarkedStore.has(store, marker)) {
            throw new IOException(
                    "it is not the store with the cluster's objects, because " + store + marker + " is missing");
        }
        FindObjectRequest probe = FindObjectRequest.newBuilder()
                .setStore(wanted)
                .setName(UUID.randomUUID() + ".probe")
                .build();
        store.put(probe.getName(), MARKER);
        try {
            findOnAllNodes(context, probe);
        } finally {
            store.delete(probe.getName());
        }
        store.put(marker, MARKER);
    }

    private void findOnAllNodes(RequestContext context, FindObjectRequest probe) {
        RequestContext own = node.ownRequest().withDeadline(context.left());
        List<CompletableFuture<FindObjectResponse>> answers = new ArrayList<>();
        for (int id : node.state().image().nodes().keySet()) {
            if (!node.state().isDown(id)) {
                answers.add(node.forwarder()
                        .runOn(
                                own,
                                id,
                                () -> find(probe),
                                other ->
                                        TierNodeServiceGrpc.newFutureStub(other).findObject(probe)));
            }
        }
        CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .exceptionally(failure -> null)
                .join(); // no node may still look for the object when it is deleted
        answers.forEach(CompletableFuture::join);
    }

    /** Each node has its own credentials and its own way to the store, so each tries all calls. */
    private CompletableFuture<FindObjectResponse> find(FindObjectRequest request) {
        return use(request.getStore(), store -> {
                    if (!MarkedStore.has(store, request.getName())) {
                        throw new IOException("it does not find there what another node has written");
                    }
                    new StoreProbe(store, UUID.randomUUID().toString()).run(!isInUse(request.getStore()));
                })
                .thenApply(ok -> FindObjectResponse.getDefaultInstance());
    }

    private CompletableFuture<Void> use(TierStore wanted, StoreUse use) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        boolean isStarted = ThreadPools.tryExecute(checks, () -> {
            try (ObjectStore store = TierStores.open(wanted)) {
                checkOutsideData(wanted);
                use.run(store);
                done.complete(null);
            } catch (IOException e) {
                String why = e instanceof FileSystemException ? e.toString() : e.getMessage();
                done.completeExceptionally(
                        Refusal.invalid("use a store in which all nodes can write, read, list and delete: node "
                                + node.state().nodeId() + " cannot use " + wanted.getPlace() + ": " + why));
            } catch (RuntimeException e) {
                done.completeExceptionally(FutureFailures.of(e));
            }
        });
        if (!isStarted) {
            throw Refusal.later(
                    ErrorReason.ERROR_REASON_OVERLOADED,
                    "try again later: earlier checks of a store have not ended",
                    Duration.ofSeconds(1));
        }
        return done;
    }

    /** A place that has objects cannot change, so it stays permitted. */
    private boolean isInUse(TierStore wanted) {
        Tier tier = node.state().image().tier();
        return !tier.topics().isEmpty() && tier.store().getPlace().equals(wanted.getPlace());
    }

    private void checkOutsideData(TierStore wanted) throws IOException {
        if (TierStores.isBucket(wanted) || isInUse(wanted)) {
            return;
        }
        Path place = Path.of(wanted.getPlace());
        Path own = DataDirectories.real(node.config().dataDirectory());
        Path real = DataDirectories.real(place);
        Optional<Path> data = own.startsWith(real) ? Optional.of(own) : DataDirectories.around(place);
        if (data.isPresent()) {
            throw Refusal.invalid("use a folder apart from the data directories: on node "
                    + node.state().nodeId() + ", " + place + " overlaps the data directory " + data.get());
        }
    }

    private CompletableFuture<GetTierResponse> get(RequestContext context, GetTierRequest request) {
        MetadataImage image = node.state().image();
        Tier tier = image.tier();
        String id = node.state().clusterId();
        GetTierResponse.Builder response =
                GetTierResponse.newBuilder().setHeader(node.headers().header());
        if (tier.hasStore()) {
            response.setStore(tier.store())
                    .setAwaitsAdoption(ownership.awaitsAdoption()
                            || (ClusterIds.recoveries(id) > 0
                                    && !tier.adoptedBy().equals(id)));
        }
        for (long topicId : tier.topics().keySet()) {
            TopicRow topic = image.topic(topicId);
            if (topic == null) {
                response.setDeletedTopics(response.getDeletedTopics() + 1);
            } else if (node.access().maySee(context.principal(), ResourceType.RESOURCE_TYPE_TOPIC, topic.getName())) {
                response.addTopics(topic.getName());
            }
        }
        return CompletableFuture.completedFuture(response.build());
    }

    private CompletableFuture<AdoptTierResponse> adopt(RequestContext context, AdoptTierRequest request) {
        return node.metadata()
                .current(context.left())
                .thenCompose(image -> image.tier().hasStore()
                        ? use(image.tier().store(), ownership::adopt)
                        : CompletableFuture.completedFuture(null))
                .thenCompose(ok -> submit(
                        context,
                        TierMetadataCommand.newBuilder().setAdopt(node.state().clusterId())))
                .thenApply(ok -> AdoptTierResponse.newBuilder()
                        .setHeader(node.headers().header())
                        .build());
    }

    private CompletableFuture<Void> submit(RequestContext context, TierMetadataCommand.Builder command) {
        return node.metadata()
                .submit(MetadataCommand.newBuilder().setTier(command).build(), context.left())
                .thenCompose(reply -> {
                    if (reply.getResult() != MetadataResult.METADATA_RESULT_DONE) {
                        throw Refusal.invalid(reply.getMessage());
                    }
                    return node.metadata().appliedEverywhere(reply.getIndex());
                });
    }

    @Override
    public void close() {
        checks.shutdown();
    }
}
