package io.holdfast.client.grpc;

import io.holdfast.client.CancelResult;
import io.holdfast.client.PreparedBacklog;
import io.holdfast.client.PreparedPage;
import io.holdfast.client.PreparedRecord;
import io.holdfast.client.ScheduledPage;
import io.holdfast.client.ScheduledRecord;
import io.holdfast.v1.CancelScheduledResult;
import io.holdfast.v1.ListBacklogsResponse;
import io.holdfast.v1.ListScheduledResponse;
import io.holdfast.v1.ScheduledBacklog;
import java.util.List;

/** Messages of the service for scheduled records. */
public final class ScheduleMessages {
    private ScheduleMessages() {}

    public static ScheduledPage fromProto(String topic, ListScheduledResponse response) {
        List<ScheduledRecord> records = response.getRecordsList().stream()
                .map(one -> new ScheduledRecord(
                        one.getScheduleId(),
                        one.getPartition(),
                        CommonMessages.fromProto(one.getDeliverAt()),
                        RecordMessages.fromProto(topic, one.getPartition(), one.getRecord())))
                .toList();
        return new ScheduledPage(
                records, response.getNextPageToken(), response.getTotalRecords(), response.getTotalBytes());
    }

    public static CancelResult fromProto(CancelScheduledResult result) {
        return new CancelResult(CommonMessages.ifFailed(result.hasError(), result.getError()));
    }

    public static PreparedPage prepared(String topic, ListScheduledResponse response) {
        return new PreparedPage(
                response.getRecordsList().stream()
                        .map(one -> prepared(topic, one))
                        .toList(),
                response.getNextPageToken(),
                response.getTotalPrepared());
    }

    public static PreparedRecord prepared(String topic, io.holdfast.v1.ScheduledRecord one) {
        return new PreparedRecord(
                one.getScheduleId(),
                one.getMessageId(),
                one.getPreparedBy(),
                CommonMessages.fromProto(one.getPrepareTime()),
                RecordMessages.fromProto(topic, one.getPartition(), one.getRecord()));
    }

    public static List<PreparedBacklog> prepared(ListBacklogsResponse response) {
        return response.getScheduledList().stream()
                .filter(ScheduledBacklog::hasOldestPrepareTime)
                .map(one -> new PreparedBacklog(
                        one.getTopic(), one.getPrepared(), CommonMessages.fromProto(one.getOldestPrepareTime())))
                .toList();
    }
}
