package io.holdfast.client;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.holdfast.client.grpc.CommonMessages;
import io.holdfast.v1.CopyMessageIdsRequest;
import io.holdfast.v1.ExportMessageIdsRequest;
import io.holdfast.v1.ExportMessageIdsResponse;
import io.holdfast.v1.MirrorServiceGrpc;
import java.util.List;

/**
 * Gives a copy the message ids that it cannot read from its records. Each list of such ids is opaque. Methods block and throw
 * {@link HoldfastException}. Thread-safe.
 */
public final class MessageIdBackups {
    private final UnaryCalls calls;

    MessageIdBackups(UnaryCalls calls) {
        this.calls = calls;
    }

    /** Whether a topic can remember ids: those of its dedup window, or those of the sends to a queue, which has one partition. */
    public static boolean canHaveIds(Topic topic) {
        return topic.config().dedupWindow() != null || topic.config().partitions() == 1;
    }

    /**
     * A cluster below feature level 6 exports none.
     *
     * @param page empty for the first
     */
    public ExportedPage export(Topic topic, int partition, String page) {
        ExportMessageIdsRequest request = ExportMessageIdsRequest.newBuilder()
                .setPartition(CommonMessages.toProto(new TopicPartition(topic.name(), partition, topic.id())))
                .setPage(page.isEmpty() ? 0 : Long.parseLong(page))
                .build();
        ExportMessageIdsResponse found =
                calls.repeat(MirrorServiceGrpc::newBlockingStub, service -> export(service, request));
        return new ExportedPage(
                found.getIds().isEmpty() ? List.of() : List.of(found.getIds().toByteArray()),
                found.getNextPage() == 0 ? "" : Long.toString(found.getNextPage()));
    }

    /** Nodes of version 0.4 do not know the call. */
    private static ExportMessageIdsResponse export(
            MirrorServiceGrpc.MirrorServiceBlockingStub service, ExportMessageIdsRequest request) {
        try {
            return service.exportMessageIds(request);
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() != Status.Code.UNIMPLEMENTED) {
                throw e;
            }
            return ExportMessageIdsResponse.getDefaultInstance();
        }
    }

    /** Adds an exported list to a read-only partition, except for the ids of records that the partition has not reached. */
    public void copy(MirrorStatus target, int partition, byte[] ids) {
        CopyMessageIdsRequest request = CopyMessageIdsRequest.newBuilder()
                .setEpoch(target.epoch())
                .setPartition(CommonMessages.toProto(target.partition(partition)))
                .setIds(ByteString.copyFrom(ids))
                .build();
        calls.repeat(MirrorServiceGrpc::newBlockingStub, service -> service.copyMessageIds(request));
    }
}
