package io.holdfast.node.queue;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.Reads;
import io.holdfast.node.log.RecordConversion;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.Forwarder;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.Compression;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.record.RecordHeader;
import io.holdfast.v1.DeadLetter;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Header;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.Record;
import io.holdfast.v1.Start;
import io.holdfast.v1.StoredRecord;
import io.holdfast.v1.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Reads dead letters from the dead-letter topic, and converts them back to the original records. Any thread; does not block. */
final class DeadLetterReads {
    private static final int BYTES_AT_ONCE = 1 << 20;

    private final ClusterState state;
    private final Reads reads;
    private final Forwarder forwarder;

    DeadLetterReads(ClusterState state, Reads reads, Forwarder forwarder) {
        this.state = state;
        this.reads = reads;
        this.forwarder = forwarder;
    }

    /** Identifies a dead letter: its original partition, and its number there. */
    private record Place(int partition, long number) {}

    private static final class Search {
        final GroupId partition;
        final String topic;
        final Map<Place, DeadLetter> wanted = new HashMap<>();
        final Map<DeadLetter, ByteString> found = new HashMap<>();

        Search(GroupId partition, String topic, List<DeadLetter> letters) {
            this.partition = partition;
            this.topic = topic;
            letters.forEach(letter -> wanted.put(new Place(letter.getPartition(), letter.getNumber()), letter));
        }
    }

    /** For each letter that was found with its content, a batch with the record. */
    CompletableFuture<Map<DeadLetter, ByteString>> copies(
            RequestContext context, GroupRow group, List<DeadLetter> letters) {
        TopicRow topic = state.image().topic(GroupConfigs.deadLetterTopic(group.getTopic(), group.getName()));
        if (topic == null) {
            return CompletableFuture.completedFuture(Map.of());
        }
        Search search = new Search(GroupId.ofPartition(topic.getTopicId(), 0), topic.getName(), letters);
        Start earliest = Start.newBuilder().setEarliest(true).build();
        if (!letters.stream().allMatch(DeadLetter::hasLetterOffset)) {
            return read(context, search, earliest);
        }
        long first =
                letters.stream().mapToLong(DeadLetter::getLetterOffset).min().orElse(0);
        return read(context, search, Start.newBuilder().setOffset(first).build())
                .exceptionallyCompose(
                        failure -> // some of the letters were purged
                        Errors.refusal(failure).reason() == ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE
                                        ? read(context, search, earliest)
                                        : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<Map<DeadLetter, ByteString>> read(RequestContext context, Search search, Start from) {
        ReadRequest request = ReadRequest.newBuilder()
                .setPartition(TopicPartition.newBuilder().setTopic(search.topic))
                .setStart(from)
                .setBytesMax(BYTES_AT_ONCE)
                .build();
        CompletableFuture<ReadResponse> page = forwarder.run(
                context,
                search.partition,
                () -> reads.read(search.partition, request, context.deadlineNanos()),
                node -> LogServiceGrpc.newFutureStub(node).read(request));
        return page.thenCompose(response -> {
            response.getRecordsList().forEach(record -> look(search, record));
            return search.wanted.isEmpty() || response.getNextOffset() >= response.getHighWatermark()
                    ? CompletableFuture.completedFuture(search.found)
                    : read(
                            context,
                            search,
                            Start.newBuilder()
                                    .setOffset(response.getNextOffset())
                                    .build());
        });
    }

    private static void look(Search search, StoredRecord stored) {
        Record record = stored.getRecord();
        Map<String, String> facts = new HashMap<>();
        for (Header header : record.getHeadersList()) {
            if (header.getName().startsWith(HeaderNames.DEAD_LETTER_PREFIX)) {
                facts.put(
                        header.getName().substring(HeaderNames.DEAD_LETTER_PREFIX.length()),
                        header.getValue().toStringUtf8());
            }
        }
        DeadLetter letter = null;
        try {
            letter = search.wanted.remove(new Place(
                    Integer.parseInt(facts.getOrDefault("partition", "")),
                    Long.parseLong(facts.getOrDefault("number", ""))));
        } catch (NumberFormatException e) {
            // another producer has written to the topic
        }
        if (letter != null && !facts.containsKey("content")) { // this header says why the record is missing
            search.found.put(letter, batch(record));
        }
    }

    private static ByteString batch(Record record) {
        LogRecord letter = RecordConversion.ofStored(record);
        Set<String> dropped = Set.of(HeaderNames.TTL_MS, HeaderNames.DELIVER_AT_MS);
        List<RecordHeader> headers = letter.headers().stream()
                .filter(header ->
                        !dropped.contains(header.name()) && !header.name().startsWith(HeaderNames.DEAD_LETTER_PREFIX))
                .toList();
        // A large record may have been accepted only because it was compressed.
        RecordBatchBuilder builder = new RecordBatchBuilder(
                record.getSerializedSize() > BYTES_AT_ONCE ? Compression.ZSTD : Compression.NONE);
        builder.add(new LogRecord(letter.timestampMs(), letter.key(), letter.value(), headers));
        return UnsafeByteOperations.unsafeWrap(builder.build());
    }
}
