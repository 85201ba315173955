package io.holdfast.chaos.copies;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.grpc.StatusRuntimeException;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.SettledRetention;
import io.holdfast.client.StreamConfig;
import io.holdfast.client.StreamState;
import io.holdfast.client.Streams;
import io.holdfast.client.Topic;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import io.holdfast.client.grpc.GrpcErrors;
import io.holdfast.client.grpc.RecordMessages;
import io.holdfast.record.Compression;
import io.holdfast.v1.FindRecordsRequest;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.StoredRecord;
import io.holdfast.v1.StreamServiceGrpc;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Streams with limits, work queues, and removals from the middle. */
final class StreamPart implements Part {
    private static final String PREFIX = Site.COMMON + "stream-";
    private static final int STREAMS = 3;

    private int created;

    @Override
    public Set<String> components() {
        return Set.of("StreamTable");
    }

    @Override
    public int weight() {
        return 20;
    }

    @Override
    public void change(Step step) {
        if (created < STREAMS && step.oneIn(2)) {
            create(step);
            return;
        }
        Streams streams = step.client().streams();
        Topic topic = step.topic(one -> one.name().startsWith(PREFIX));
        String name = topic.name();
        switch (step.below(20)) {
            case 0 -> {
                String subject = name + "." + step.below(3);
                int keep = step.below(3);
                step.say("purge", subject, "and keep", keep);
                streams.purge(name, subject, keep);
            }
            case 1 -> {
                StreamConfig config = withLimits(step, Objects.requireNonNull(topic.config().stream()).toBuilder());
                step.say("change", name, "to", config);
                step.client().topics().update(name, settings -> settings.stream(config));
            }
            case 2, 3, 4 -> {
                long offset = streams.describe(name).endOffset() - 1 - step.below(4);
                step.say("remove", offset, "from", name);
                streams.delete(name, Math.max(0, offset));
            }
            default -> append(step, topic);
        }
    }

    /** The first one is a work queue. */
    private void create(Step step) {
        String name = step.unique(PREFIX);
        StreamConfig stream = withLimits(
                step,
                StreamConfig.builder()
                        .settled(
                                created == 0
                                        ? SettledRetention.WORK_QUEUE
                                        : step.pick(List.of(SettledRetention.values())))
                        .rejectWhenFull(step.oneIn(4))
                        .firstOffset(step.oneIn(4) ? 1_000 : 0));
        step.say("create", name, stream);
        step.client()
                .topics()
                .create(
                        name,
                        TopicConfig.builder().subjects(name + ".>").stream(stream)
                                .build());
        created++;
    }

    private static StreamConfig withLimits(Step step, StreamConfig.Builder stream) {
        return stream.subjectRecordsMax(step.oneIn(3) ? 0 : 2 + step.below(5))
                .recordsMax(step.oneIn(2) ? 0 : 5 + step.below(15))
                .bytesMax(step.oneIn(4) ? 1_000 + step.below(2_000) : 0)
                .ageMax(step.oneIn(4) ? ClockPart.AGE : null)
                .build();
    }

    /** The Java client would wait until a full stream has room. */
    private static void append(Step step, Topic topic) {
        int count = 1 + step.below(4);
        step.say("append", count, "to", topic.name());
        List<ProducerRecord> records =
                IntStream.range(0, count).mapToObj(i -> step.record(topic, i)).toList();
        if (!Objects.requireNonNull(topic.config().stream()).rejectWhenFull()) {
            step.source().send(step.pick(List.of(Compression.values())), records);
            return;
        }
        PublishRequest request = PublishRequest.newBuilder()
                .setTopic(topic.name())
                .addAllRecords(Lists.transform(records, RecordMessages::toProto))
                .build();
        try {
            LogServiceGrpc.newBlockingStub(step.source().cluster().channel(Site.ENTRY_NODE))
                    .publish(request);
        } catch (StatusRuntimeException e) {
            throw GrpcErrors.of(e);
        }
    }

    /** Of the records that the consumers of a stream see. */
    static Set<Long> offsets(Site site, Topic stream) {
        return StreamServiceGrpc.newBlockingStub(site.cluster().channel(Site.ENTRY_NODE))
                .findRecords(
                        FindRecordsRequest.newBuilder().setTopic(stream.name()).build())
                .getRecordsList()
                .stream()
                .map(StoredRecord::getOffset)
                .collect(Collectors.toSet());
    }

    @Override
    public void see(Site site, View view) {
        Streams streams = site.client().streams();
        for (Topic topic :
                Iterables.filter(site.commonTopics(), one -> one.name().startsWith(PREFIX))) {
            String name = topic.name();
            StreamState state = streams.describe(name);
            view.put(
                    "state of " + name,
                    new StreamState(
                            state.records(),
                            state.bytes(),
                            state.subjects(),
                            site.withoutSkip(TopicPartition.of(name, 0), state.firstOffset()),
                            site.withoutSkip(TopicPartition.of(name, 0), state.endOffset())));
            view.putAll(
                    "last offsets of " + name,
                    IntStream.range(0, 3)
                            .mapToObj(i -> i + ": "
                                    + streams.last(name, name + "." + i).map(ReceivedRecord::offset)));
        }
    }
}
