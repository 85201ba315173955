package io.holdfast.node.subject.router;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.metadata.MetadataCommands;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.CreateTopicCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.RaiseFeatureLevelCommand;
import io.holdfast.internal.v1.RegisterNodeCommand;
import io.holdfast.node.TestMemory;
import io.holdfast.node.config.ConfigSource;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.log.producer.FakeHomeLog;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.Caller;
import io.holdfast.node.request.Headers;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.NodeMetrics;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.security.AccessGuard;
import io.holdfast.node.subject.live.LiveBus;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.live.LiveReceiver;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordHeader;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Record;
import io.holdfast.v1.TopicConfig;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;

/** The router of a node without partitions or other nodes. Its tasks run when the test lets time pass. */
final class RouterScene {
    final SteppedTime time = new SteppedTime();
    final FakeHomeLog log = new FakeHomeLog();
    final ClusterState state = new ClusterState("cluster", 1);
    final MetricRegistry metrics = new MetricRegistry();
    final List<String> audited = new ArrayList<>();
    final List<CompletableFuture<Void>> refreshes = new ArrayList<>();
    final List<String> notStored = new ArrayList<>();
    final FakeQueues queues = new FakeQueues();
    final LiveBus bus;
    final Router router;

    /** Whether the test completes the {@link #refreshes} itself. */
    boolean isCutOff;

    private MetadataImage image = MetadataImage.EMPTY;
    private long index;

    /** Collects the messages of a subscription, and the reasons of its end. */
    static final class Inbox implements LiveReceiver {
        final List<LiveMessage> messages = new ArrayList<>();
        final List<ErrorReason> ends = new ArrayList<>();

        @Override
        public boolean receive(LiveMessage message, Object sender) {
            return messages.add(message);
        }

        List<String> values() {
            return messages.stream()
                    .map(message -> new String(message.record().value(), UTF_8))
                    .toList();
        }
    }

    RouterScene(boolean isSecured, String... settings) {
        NodeConfig config = ConfigSource.loadForDevelopment(Map.of(), List.of(settings));
        ScheduledExecutorService never = new EmbeddedChannel().eventLoop();
        AccessControl access =
                new AccessControl(state, isSecured, (context, call, needs, refusal) -> audited.add(call));
        bus = new LiveBus(config.live(), TestMemory.ofDefaultNode(), metrics);
        router = new Router(
                new NodeContext(
                        config,
                        state,
                        null,
                        access,
                        new Headers(state),
                        null,
                        new NodeMetrics(metrics),
                        null,
                        time,
                        time,
                        never,
                        TestMemory.ofDefaultNode(),
                        null),
                bus,
                new AccessGuard(access, state, time, never).rates(),
                log.sender(time),
                FakeHomeLog::open,
                () -> {
                    refreshes.add(new CompletableFuture<>());
                    return isCutOff
                            ? refreshes.get(refreshes.size() - 1).thenApply(ok -> true)
                            : CompletableFuture.completedFuture(true);
                },
                time);
        router.serve(queues);
        apply(MetadataCommand.newBuilder()
                .setRegisterNode(RegisterNodeCommand.newBuilder()
                        .setNode(NodeRow.newBuilder().setNodeId(1).setFeatureLevel(FeatureLevel.SECOND))));
        apply(MetadataCommand.newBuilder()
                .setRaiseFeatureLevel(RaiseFeatureLevelCommand.newBuilder().setLevel(FeatureLevel.SECOND)));
    }

    void apply(MetadataCommand.Builder command) {
        try {
            image = MetadataCommands.apply(image, ++index, index, command.build(), MetadataReply.newBuilder());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        state.publish(image);
    }

    /** Returns its id. */
    long createTopic(String name, String... subjects) {
        return createTopic(name, TopicConfig.newBuilder().addAllSubjects(List.of(subjects)));
    }

    long createTopic(String name, TopicConfig.Builder config) {
        apply(MetadataCommand.newBuilder()
                .setCreateTopic(CreateTopicCommand.newBuilder()
                        .setName(name)
                        .setConfig(config)
                        .addAssignments(PartitionAssignment.newBuilder().addReplicaNodes(1))));
        return state.topic(name).getTopicId();
    }

    RouterSession open(Caller caller) {
        return router.open(
                () -> new RequestContext(
                        caller,
                        "",
                        System.nanoTime() + Duration.ofMinutes(1).toNanos(),
                        false,
                        false,
                        new CompletableFuture<>()),
                (subject, why) -> notStored.add(subject + ": " + why.message()));
    }

    static Inbox subscribe(RouterSession session, String filter) {
        Inbox inbox = new Inbox();
        session.subscribe(SubjectFilter.parse(filter), null, true, inbox, why -> inbox.ends.add(why.reason()));
        return inbox;
    }

    static LiveMessage message(String subject, String value, RecordHeader... headers) {
        return new LiveMessage(
                Subject.parse(subject), null, new LogRecord(1, null, value.getBytes(UTF_8), List.of(headers)));
    }

    static Record.Builder record(String subject, String value) {
        return Record.newBuilder().setSubject(subject).setValue(ByteString.copyFromUtf8(value));
    }

    static void assertRefused(ErrorReason reason, Runnable call) {
        assertThatThrownBy(call::run).isInstanceOf(Refusal.class).matches(e -> ((Refusal) e).reason() == reason);
    }
}
