package io.holdfast.node.scrub;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.util.Timestamps;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.RecordRequestsCommand;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.NodeIdentity;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.tier.TierStores;
import io.holdfast.storage.journal.JournalHealth;
import io.holdfast.storage.state.StateTables;
import io.holdfast.v1.DamagedReplica;
import io.holdfast.v1.GetScrubStatusRequest;
import io.holdfast.v1.GetScrubStatusResponse;
import io.holdfast.v1.ScrubServiceGrpc;
import io.holdfast.v1.ScrubStatus;
import io.holdfast.v1.StartScrubRequest;
import io.holdfast.v1.StartScrubResponse;
import io.holdfast.v1.TopicPartition;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Starts the scrubber and adds its service to the server. */
public final class ScrubServices implements AutoCloseable {
    private static final Duration EVENT_INTERVAL = Duration.ofSeconds(5);

    private final NodeContext node;
    private final ObjectScrub objects;
    private final Scrubber scrubber;
    private final Future<?> reporting;

    public ScrubServices(
            NodeContext node,
            NodeIdentity identity,
            StateTables tables,
            Supplier<JournalHealth> journal,
            TierStores tier)
            throws IOException {
        this.node = node;
        objects = new ObjectScrub(node.state(), tier::current);
        scrubber = new Scrubber(
                node.state(),
                identity,
                tables,
                journal,
                objects,
                node.config().scrubInterval(),
                node.config().scrubBytesPerSecond());
        MetricRegistry registry = node.metrics().registry();
        registry.register("holdfast.scrub.finished.millis", (Gauge<Long>)
                () -> scrubber.status().finishedMs());
        registry.register("holdfast.scrub.checked.bytes", (Gauge<Long>)
                () -> scrubber.status().bytesChecked());
        LongSupplier damagedFiles = () -> journal.get().damagedFiles();
        registry.register("holdfast.journal.damaged.files", (Gauge<Long>) damagedFiles::getAsLong);
        JournalEvents events = new JournalEvents(node.state().nodeId(), damagedFiles, this::recordEvent);
        long intervalMs = EVENT_INTERVAL.toMillis();
        reporting = node.timer()
                .scheduleWithFixedDelay(
                        () -> node.executor().execute(events::report), intervalMs, intervalMs, TimeUnit.MILLISECONDS);
        node.api()
                .add(ApiService.of(ScrubServiceGrpc.getServiceDescriptor())
                        .unary(ScrubServiceGrpc.getGetScrubStatusMethod(), this::getStatus)
                        .unary(ScrubServiceGrpc.getStartScrubMethod(), this::start)
                        .build());
    }

    /** Uses the command for administrative requests, because each feature level has it, and it takes any text. */
    private CompletableFuture<?> recordEvent(String text) {
        return node.metadata()
                .submit(
                        MetadataCommand.newBuilder()
                                .setRecordRequests(
                                        RecordRequestsCommand.newBuilder().addPermitted(text))
                                .build(),
                        EVENT_INTERVAL);
    }

    private CompletableFuture<GetScrubStatusResponse> getStatus(RequestContext context, GetScrubStatusRequest request) {
        return node.forwarder()
                .runOn(
                        context,
                        request.getNodeId(),
                        () -> CompletableFuture.completedFuture(GetScrubStatusResponse.newBuilder()
                                .setHeader(node.headers().header())
                                .setStatus(status())
                                .build()),
                        other -> ScrubServiceGrpc.newFutureStub(other).getScrubStatus(request));
    }

    private CompletableFuture<StartScrubResponse> start(RequestContext context, StartScrubRequest request) {
        return node.forwarder()
                .runOn(
                        context,
                        request.getNodeId(),
                        () -> {
                            scrubber.start(request.getReadObjects());
                            return CompletableFuture.completedFuture(StartScrubResponse.newBuilder()
                                    .setHeader(node.headers().header())
                                    .setStatus(status())
                                    .build());
                        },
                        other -> ScrubServiceGrpc.newFutureStub(other).startScrub(request));
    }

    private ScrubStatus status() {
        Scrubber.Status status = scrubber.status();
        ScrubStatus.Builder result = ScrubStatus.newBuilder()
                .setRunning(status.running())
                .setBytesChecked(status.bytesChecked())
                .setBytesTotal(status.bytesTotal());
        if (status.finishedMs() > 0) {
            result.setFinished(Timestamps.fromMillis(status.finishedMs()));
        }
        status.damaged().forEach((group, reason) -> result.addDamaged(damaged(group, reason)));
        for (JournalScrub.Damage file : status.journal()) {
            result.addDamaged(
                    damaged(GroupId.METADATA, file.reason()).toBuilder().setRepaired(file.isRepaired()));
        }
        objects.findings().forEach(finding -> result.addDamagedObjects(damaged(finding.partition(), finding.reason())));
        return result.setObjectsChecked(objects.checked()).build();
    }

    private DamagedReplica damaged(GroupId group, String reason) {
        TopicRow topic = node.state().image().topicIncludingDeleted(group.topicId());
        return DamagedReplica.newBuilder()
                .setPartition(TopicPartition.newBuilder()
                        .setTopic(topic == null ? "" : topic.getName())
                        .setTopicId(group.topicId())
                        .setPartition(group.partition()))
                .setReason(reason)
                .build();
    }

    @Override
    public void close() {
        reporting.cancel(false);
        scrubber.close();
    }
}
