package io.holdfast.client;

import io.holdfast.client.grpc.RecordMessages;
import io.holdfast.v1.DeleteRecordRequest;
import io.holdfast.v1.DescribeStreamRequest;
import io.holdfast.v1.DescribeStreamResponse;
import io.holdfast.v1.FindRecordsRequest;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.PurgeStreamRequest;
import io.holdfast.v1.StreamServiceGrpc;
import java.util.Optional;

/**
 * Reads, appends and deletes single records of topics that were created with a {@link StreamConfig}. All calls are linearizable. Producers,
 * readers and groups use such a topic like any other. Methods block and throw {@link HoldfastException}. Thread-safe.
 *
 * <pre>{@code
 * long seen = streams.last("stock", "stock.apples").map(ReceivedRecord::offset).orElse(Streams.NO_RECORD);
 * streams.appendIf(ProducerRecord.of("stock", null, value).withSubject("stock.apples"), seen);
 * }</pre>
 */
public final class Streams {
    /** The last offset of a subject without records. */
    public static final long NO_RECORD = -1;

    private final UnaryCalls calls;

    Streams(UnaryCalls calls) {
        this.calls = calls;
    }

    public StreamState describe(String topic) {
        DescribeStreamResponse state = calls.repeat(
                StreamServiceGrpc::newBlockingStub,
                service -> service.describeStream(
                        DescribeStreamRequest.newBuilder().setTopic(topic).build()));
        return new StreamState(
                state.getRecords(),
                state.getBytes(),
                state.getSubjects(),
                state.getFirstOffset(),
                state.getEndOffset());
    }

    /** The last record of a subject, or of those that match a filter. */
    public Optional<ReceivedRecord> last(String topic, String subject) {
        FindRecordsRequest request = FindRecordsRequest.newBuilder()
                .setTopic(topic)
                .addSubjects(subject)
                .setLast(true)
                .build();
        return calls
                .repeat(StreamServiceGrpc::newBlockingStub, service -> service.findRecords(request))
                .getRecordsList()
                .stream()
                .findAny()
                .map(stored -> RecordMessages.fromProto(topic, stored));
    }

    /**
     * Appends a record if the last one of its subject has this offset, and returns its own offset. Otherwise it fails with {@link
     * ErrorReason#EXPECTED_OFFSET_MISMATCH}. If the outcome of a failure is unknown, read the subject.
     */
    public long appendIf(ProducerRecord record, long lastOffset) {
        PublishRequest request = PublishRequest.newBuilder()
                .setTopic(record.topic())
                .addRecords(RecordMessages.toProto(record))
                .setExpectedSubjectOffset(lastOffset)
                .build();
        return calls.once(LogServiceGrpc::newBlockingStub, service -> service.publish(request))
                .getResults(0)
                .getOffset();
    }

    /** Fails with {@link ErrorReason#RECORD_NOT_FOUND} if there is no such record. */
    public void delete(String topic, long offset) {
        delete(topic, offset, false);
    }

    /**
     * Like {@link #delete}, and each replica deletes the record's bytes from its files soon afterwards. It is refused while a backup, a
     * bound queue or an MQTT session needs the record.
     */
    public void erase(String topic, long offset) {
        delete(topic, offset, true);
    }

    private void delete(String topic, long offset, boolean erases) {
        calls.once(
                StreamServiceGrpc::newBlockingStub,
                service -> service.deleteRecord(DeleteRecordRequest.newBuilder()
                        .setTopic(topic)
                        .setOffset(offset)
                        .setErase(erases)
                        .build()));
    }

    /** Deletes the records whose subject matches a filter, except the newest {@code keep}. Returns their number. */
    public long purge(String topic, String subject, long keep) {
        PurgeStreamRequest request = PurgeStreamRequest.newBuilder()
                .setTopic(topic)
                .addSubjects(subject)
                .setKeep(keep)
                .build();
        return calls.once(StreamServiceGrpc::newBlockingStub, service -> service.purgeStream(request))
                .getRecords();
    }
}
