package io.holdfast.protocols.mqtt.retained;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.internal.v1.RaiseFeatureLevelCommand;
import io.holdfast.internal.v1.RegisterNodeCommand;
import io.holdfast.internal.v1.RetainWriter;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.replica.MetadataLog;
import io.holdfast.node.request.Forwarder;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.subject.router.SteppedTime;
import io.holdfast.record.LogRecord;
import io.holdfast.record.WallClock;
import io.holdfast.subject.Subject;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class UndeliveredMessagesTest {
    private static final Subject SUBJECT = Subject.parse("door");
    private static final RetainWriter WRITER =
            RetainWriter.newBuilder().setClient(7).build();

    private final SteppedTime time = new SteppedTime();
    private final ClusterState state = new ClusterState("cluster", 1);
    private final UndeliveredMessages messages = new UndeliveredMessages(
            new NodeContext(
                    null,
                    state,
                    null,
                    null,
                    null,
                    new Forwarder(state, null, time, null),
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null),
            () -> CompletableFuture.completedFuture(null));
    private final CompletableFuture<Void> stored = new CompletableFuture<>();

    @BeforeEach
    void retain() {
        MetadataLog metadata = new MetadataLog(PartitionEngine.PARTITION_ENGINE_RATIS);
        metadata.apply(MetadataCommand.newBuilder()
                .setRegisterNode(RegisterNodeCommand.newBuilder()
                        .setNode(NodeRow.newBuilder().setNodeId(1).setFeatureLevel(FeatureLevel.THIRD))));
        metadata.apply(MetadataCommand.newBuilder()
                .setRaiseFeatureLevel(RaiseFeatureLevelCommand.newBuilder().setLevel(FeatureLevel.THIRD)));
        state.publish(metadata.image());
        messages.add(SUBJECT, stored);
    }

    private CompletableFuture<Set<RetainWriter>> readAfter(Duration age) {
        return messages.await(List.of(new RetainedMessages.Retained(
                SUBJECT, new LogRecord(0, null, new byte[1], List.of()), WallClock.millis() - age.toMillis(), WRITER)));
    }

    @Test
    void shouldLearnOfARefusalThatComesAfterAFailover() {
        CompletableFuture<Set<RetainWriter>> withdrawn = readAfter(Duration.ofSeconds(11));
        time.pass(Duration.ofSeconds(20));

        messages.withdraw(WRITER);
        stored.completeExceptionally(Refusal.invalid("too large"));

        assertThat(withdrawn).isCompletedWithValue(Set.of(WRITER));
    }

    @Test
    void shouldNotWaitForEver() {
        CompletableFuture<Set<RetainWriter>> withdrawn = readAfter(Duration.ZERO);
        assertThat(withdrawn).isNotDone();

        time.pass(Duration.ofMinutes(1));

        assertThat(withdrawn).isCompletedWithValue(Set.of());
    }
}
