package io.holdfast.node.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.codahale.metrics.MetricRegistry;
import io.holdfast.consensus.partition.AppendLimits;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.proposal.AppendResult;
import io.holdfast.consensus.proposal.BatchAppend;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.internal.v1.UpdateTopicCommand;
import io.holdfast.node.config.ConfigSource;
import io.holdfast.node.config.NodeConfig.Limits;
import io.holdfast.node.replica.MetadataLog;
import io.holdfast.node.replica.MovingNode;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.NodeMetrics;
import io.holdfast.node.request.Principal;
import io.holdfast.record.Compression;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.record.RecordHeader;
import io.holdfast.subject.FilterMap;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Sequence;
import io.holdfast.v1.TopicConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A producer has missed the answer to the batch that has filled its partition, and sends it again. */
class RepeatedBatchTest {
    @TempDir
    private Path folder;

    private MovingNode node;
    private GroupId group;
    private BatchPublisher publisher;

    enum Limit {
        STREAM,
        SIZE,
        SCHEDULE,
        SESSIONS
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
    }

    @ParameterizedTest
    @EnumSource
    void shouldRecognizeItsSequence(Limit limit) throws Exception {
        check(limit, true);
    }

    @ParameterizedTest
    @EnumSource(names = {"STREAM", "SIZE", "SCHEDULE"})
    void shouldRecognizeItsMessageId(Limit limit) throws Exception {
        check(limit, false);
    }

    private void check(Limit limit, boolean hasSequence) throws Exception {
        TopicConfig.Builder config = TopicConfig.newBuilder();
        if (!hasSequence) {
            config.getDedupWindowBuilder().setSeconds(3600);
        }
        if (limit == Limit.STREAM) {
            config.getStreamBuilder().setRecordsMax(1).setRejectWhenFull(true);
        }
        AppendLimits limits = start(config).writes().limits();
        send(0, limit, hasSequence);
        limits.setFull(limit == Limit.SIZE);
        if (limit == Limit.SESSIONS) {
            FilterMap<Boolean> full = new FilterMap<>();
            full.put(SubjectFilter.parse("orders"), true);
            limits.setFullSubjects(full);
        }

        assertThatThrownBy(() -> send(1, limit, hasSequence))
                .matches(failure -> Errors.refusal(failure).reason() == ErrorReason.ERROR_REASON_TOPIC_FULL);
        assertThat(send(0, limit, hasSequence).duplicate()).isTrue();
    }

    private PartitionReplica start(TopicConfig.Builder config) throws Exception {
        MetadataLog metadata = new MetadataLog(PartitionEngine.PARTITION_ENGINE_SHARED);
        node = new MovingNode(folder, PartitionEngine.PARTITION_ENGINE_SHARED, 1);
        metadata.register(node.identity.self());
        group = metadata.create("orders", 1, 1).get(0);
        metadata.apply(MetadataCommand.newBuilder()
                .setUpdateTopic(
                        UpdateTopicCommand.newBuilder().setName("orders").setConfig(config)));
        node.state.publish(metadata.image());
        node.replicas.add(metadata.image(), metadata.image().topic("orders"), 0);
        node.lead(group);
        node.state.replica(group).leads();
        Limits limits = ConfigSource.load(null, Map.of(), List.of("limits.scheduled-size=1KiB"))
                .limits();
        publisher = new BatchPublisher(
                node.state,
                new AppendValidator(node.state, limits, new NodeMetrics(new MetricRegistry()), () -> false));
        return node.state.replica(group);
    }

    private AppendResult send(int number, Limit limit, boolean hasSequence) {
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE);
        batch.add(new LogRecord(
                0,
                null,
                new byte[1024],
                List.of(
                        header(HeaderNames.SUBJECT, "orders"),
                        header(HeaderNames.MESSAGE_ID, number),
                        header(HeaderNames.DELIVER_AT_MS, System.currentTimeMillis() + 3_600_000))));
        Sequence sequence = hasSequence
                ? Sequence.newBuilder()
                        .setProducerId(7)
                        .setFirstSequence(number)
                        .build()
                : null;
        return publisher
                .take(
                        Principal.ofNode(1),
                        group,
                        batch.build(),
                        sequence,
                        BatchAppend.Terms.NONE,
                        limit == Limit.SCHEDULE)
                .join()
                .last();
    }

    private static RecordHeader header(String name, Object value) {
        return new RecordHeader(name, value.toString().getBytes(UTF_8));
    }
}
