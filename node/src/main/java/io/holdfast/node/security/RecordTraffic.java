package io.holdfast.node.security;

import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.holdfast.v1.BackupCutServiceGrpc;
import io.holdfast.v1.CopyBatchesRequest;
import io.holdfast.v1.CopyScheduledRequest;
import io.holdfast.v1.DeadLetterServiceGrpc;
import io.holdfast.v1.ListDeadLettersResponse;
import io.holdfast.v1.ListRetainedResponse;
import io.holdfast.v1.ListScheduledResponse;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.PeekQueueGroupResponse;
import io.holdfast.v1.ProduceRequest;
import io.holdfast.v1.PublishBatchesRequest;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.PublishStreamRequest;
import io.holdfast.v1.PublishToExchangeRequest;
import io.holdfast.v1.QueueGroupServiceGrpc;
import io.holdfast.v1.QueueServiceGrpc;
import io.holdfast.v1.ReadHeldResponse;
import io.holdfast.v1.ReadLastValuesResponse;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.ReadStreamResponse;
import io.holdfast.v1.RecordServiceGrpc;
import io.holdfast.v1.RestoreBatchesRequest;
import io.holdfast.v1.RestoreRetainedRequest;
import io.holdfast.v1.RetainedServiceGrpc;
import io.holdfast.v1.ScheduleServiceGrpc;
import io.holdfast.v1.StreamServiceGrpc;
import io.holdfast.v1.SubjectMessage;
import io.holdfast.v1.SubjectServiceGrpc;
import io.holdfast.v1.SubscribeResponse;
import java.util.Set;

/** Decides which messages of the API count for the byte rates of a user: those with records, however small they are. */
final class RecordTraffic {
    private static final Set<MethodDescriptor<?, ?>> CONSUMING = Set.of(
            LogServiceGrpc.getReadMethod(),
            BackupCutServiceGrpc.getReadHeldMethod(),
            LogServiceGrpc.getReadStreamMethod(),
            RecordServiceGrpc.getFollowMethod(),
            RecordServiceGrpc.getConsumeMethod(),
            LogServiceGrpc.getReadLastValuesMethod(),
            StreamServiceGrpc.getFindRecordsMethod(),
            SubjectServiceGrpc.getSubscribeMethod(),
            QueueServiceGrpc.getPollMethod(),
            QueueServiceGrpc.getReceiveMethod(),
            QueueGroupServiceGrpc.getPeekQueueGroupMethod(),
            DeadLetterServiceGrpc.getListDeadLettersMethod(),
            RetainedServiceGrpc.getListRetainedMethod(),
            ScheduleServiceGrpc.getListScheduledMethod());

    private RecordTraffic() {}

    /** Whether responses of a call can have records. */
    static boolean consumes(MethodDescriptor<?, ?> method) {
        return CONSUMING.contains(method);
    }

    /** Whether the records in the response to a call are leased, so that dropping it would cost them a delivery. */
    static boolean leases(MethodDescriptor<?, ?> method) {
        return method.equals(QueueServiceGrpc.getPollMethod());
    }

    static int publishedBytes(Object request) {
        boolean hasRecords = request instanceof PublishRequest
                || request instanceof ProduceRequest
                || request instanceof PublishStreamRequest
                || request instanceof PublishBatchesRequest
                || request instanceof PublishToExchangeRequest
                || request instanceof RestoreRetainedRequest
                || request instanceof RestoreBatchesRequest
                || request instanceof CopyBatchesRequest
                || request instanceof CopyScheduledRequest;
        return hasRecords ? ((MessageLite) request).getSerializedSize() : 0;
    }

    static int consumedBytes(Object response) {
        if (response instanceof SubscribeResponse stream) { // the router counts live messages
            return stream.getMessagesList().stream()
                    .filter(SubjectMessage::hasStored)
                    .mapToInt(SubjectMessage::getSerializedSize)
                    .sum();
        }
        return hasRecords(response) ? ((MessageLite) response).getSerializedSize() : 0;
    }

    private static boolean hasRecords(Object response) {
        return (response instanceof ReadResponse read && !read.getBatches().isEmpty())
                || (response instanceof ReadStreamResponse stream && hasRecords(stream.getResponse()))
                || MessageCounts.delivered(response) > 0
                || (response instanceof ReadLastValuesResponse page && page.getRecordsCount() > 0)
                || response instanceof PeekQueueGroupResponse
                || response instanceof ReadHeldResponse
                || response instanceof ListDeadLettersResponse
                || response instanceof ListRetainedResponse
                || response instanceof ListScheduledResponse;
    }
}
