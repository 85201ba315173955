package io.holdfast.client;

import io.holdfast.v1.CopyGapsRequest;
import io.holdfast.v1.DescribeStreamRequest;
import io.holdfast.v1.ListGapsRequest;
import io.holdfast.v1.ListGapsResponse;
import io.holdfast.v1.StreamGaps;
import io.holdfast.v1.StreamServiceGrpc;
import java.util.List;

/**
 * Tells a copy of a stream which records were deleted after they were copied. Each list of such gaps is opaque. Methods block and throw
 * {@link HoldfastException}. Thread-safe.
 */
public final class StreamBackups {
    private final UnaryCalls calls;

    StreamBackups(UnaryCalls calls) {
        this.calls = calls;
    }

    /** @param page empty for the first */
    public ExportedPage exportGaps(Topic stream, String page) {
        ListGapsRequest request = ListGapsRequest.newBuilder()
                .setTopic(stream.name())
                .setTopicId(stream.id())
                .setFromOffset(page.isEmpty() ? 0 : Long.parseLong(page))
                .build();
        ListGapsResponse found = calls.repeat(StreamServiceGrpc::newBlockingStub, service -> service.listGaps(request));
        return new ExportedPage(
                found.getGaps().getBoundsCount() == 0
                        ? List.of()
                        : List.of(found.getGaps().toByteArray()),
                found.getNextOffset() == 0 ? "" : Long.toString(found.getNextOffset()));
    }

    /** Of the stream that has exported them. */
    public static long topicId(byte[] gaps) {
        return ProjectBackups.parse(StreamGaps.parser(), gaps).getTopicId();
    }

    /**
     * @param mirrorEpoch 0 for a restore
     * @return false if nothing was deleted, because the copy lacks later records
     */
    public boolean copyGaps(String topic, long mirrorEpoch, byte[] gaps) {
        CopyGapsRequest request = CopyGapsRequest.newBuilder()
                .setTopic(topic)
                .setMirrorEpoch(mirrorEpoch)
                .setGaps(ProjectBackups.parse(StreamGaps.parser(), gaps))
                .build();
        return calls.repeat(StreamServiceGrpc::newBlockingStub, service -> service.copyGaps(request))
                .getApplied();
    }

    /** The highest number of records that one subject has. */
    public long subjectRecordsMost(String stream) {
        DescribeStreamRequest request = DescribeStreamRequest.newBuilder()
                .setTopic(stream)
                .setCountSubjects(">")
                .setSubjectsSkipped(Integer.MAX_VALUE)
                .build();
        return calls.repeat(StreamServiceGrpc::newBlockingStub, service -> service.describeStream(request))
                .getSubjectRecordsMost();
    }

    /** Deletes the records that a restored stream does not keep once they are settled. Call it when all its groups have their positions. */
    public void removeSettled(MirrorStatus stream) {
        CopyGapsRequest request = CopyGapsRequest.newBuilder()
                .setTopic(stream.topic().name())
                .setMirrorEpoch(stream.epoch())
                .setSettled(true)
                .build();
        calls.repeat(StreamServiceGrpc::newBlockingStub, service -> service.copyGaps(request));
    }
}
