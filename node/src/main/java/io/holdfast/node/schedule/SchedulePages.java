package io.holdfast.node.schedule;

import com.google.common.collect.Comparators;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.schedule.PreparedRecord;
import io.holdfast.consensus.schedule.SchedulePosition;
import io.holdfast.node.log.RecordConversion;
import io.holdfast.node.log.ScheduleId;
import io.holdfast.node.request.Headers;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.v1.ListScheduledResponse;
import io.holdfast.v1.ScheduledKind;
import io.holdfast.v1.ScheduledRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Creates pages of scheduled records: for one partition, and combined from several. */
final class SchedulePages {
    private static final int RECORDS_DEFAULT = 100;
    private static final int RECORDS_MAX = 1_000;
    private static final long PARTITION_BYTES_MAX = 1 << 20;
    private static final long BYTES_MAX = 2 << 20;

    private SchedulePages() {}

    static int most(int asked) {
        return asked == 0 ? RECORDS_DEFAULT : Math.min(RECORDS_MAX, Math.max(1, asked));
    }

    /** The records of a partition for one page. */
    private record Found(
            List<io.holdfast.consensus.schedule.ScheduledRecord> records,
            boolean more,
            long totalRecords,
            long totalBytes,
            long totalPrepared) {}

    /** A page of one partition. */
    static ListScheduledResponse of(
            PartitionReplica replica, ScheduledKind kind, @Nullable ScheduleId after, int most) {
        GroupId group = replica.group().group();
        int partition = group.partition();
        SchedulePosition from = from(partition, after);
        Found found = switch (kind) {
            case SCHEDULED_KIND_PREPARED ->
                find(replica, Comparators.max(from, SchedulePosition.prepared(0)), SchedulePosition::isPrepared, most);
            case SCHEDULED_KIND_ALL -> find(replica, from, position -> true, most);
            default -> find(replica, from, position -> !position.isPrepared(), most);
        };
        ListScheduledResponse.Builder page = ListScheduledResponse.newBuilder()
                .setTotalRecords(found.totalRecords)
                .setTotalBytes(found.totalBytes)
                .setTotalPrepared(found.totalPrepared);
        for (var record : found.records) {
            page.addRecords(toApi(
                    group,
                    record.position(),
                    RecordConversion.decode(new RecordBatch(record.batch())).get(0)));
        }
        return page.setNextPageToken(
                        found.more ? page.getRecords(page.getRecordsCount() - 1).getScheduleId() : "")
                .build();
    }

    static ScheduledRecord toApi(GroupId group, SchedulePosition position, LogRecord record) {
        ScheduledRecord.Builder api = ScheduledRecord.newBuilder()
                .setScheduleId(ScheduleId.of(group, position).toString())
                .setPartition(group.partition())
                .setDeliverAt(Headers.timestamp(position.dueMs()))
                .setRecord(RecordConversion.toApi(record));
        if (position.isPrepared()) {
            PreparedRecord prepared = new PreparedRecord(record);
            api.setPreparedBy(prepared.group())
                    .setPrepareTime(Headers.timestamp(prepared.preparedMs()))
                    .setMessageId(prepared.messageId());
        }
        return api.build();
    }

    /** Only this step holds the partition's lock; the records are decoded afterwards. */
    private static Found find(
            PartitionReplica replica, SchedulePosition from, Predicate<SchedulePosition> isOfKind, int most) {
        return replica.schedule().ask(table -> {
            var records = table.list(from, most, PARTITION_BYTES_MAX);
            records.removeIf(record -> !isOfKind.test(record.position()));
            boolean more = !records.isEmpty()
                    && table.list(records.get(records.size() - 1).position().next(), 1, 1).stream()
                            .anyMatch(next -> isOfKind.test(next.position()));
            return new Found(records, more, table.records(), table.bytes(), table.preparedCount());
        });
    }

    /** The position at which a partition continues. The whole list is ordered by time, then by partition, then by number. */
    private static SchedulePosition from(int partition, @Nullable ScheduleId after) {
        if (after == null) {
            return SchedulePosition.FIRST;
        }
        if (partition == after.partition()) {
            return after.position().next();
        }
        long dueMs = after.position().dueMs();
        return new SchedulePosition(partition < after.partition() ? dueMs + 1 : dueMs, 0);
    }

    /** Combines the pages of several partitions, up to the point that all of them have reached. */
    static ListScheduledResponse.Builder merge(List<ListScheduledResponse> pages, int most) {
        ListScheduledResponse.Builder merged = ListScheduledResponse.newBuilder();
        List<ScheduledRecord> all = new ArrayList<>();
        @Nullable ScheduleId end = null;
        for (ListScheduledResponse page : pages) {
            merged.setTotalRecords(merged.getTotalRecords() + page.getTotalRecords())
                    .setTotalBytes(merged.getTotalBytes() + page.getTotalBytes())
                    .setTotalPrepared(merged.getTotalPrepared() + page.getTotalPrepared());
            all.addAll(page.getRecordsList());
            if (!page.getNextPageToken().isEmpty()) {
                ScheduleId last = id(page.getRecords(page.getRecordsCount() - 1));
                end = end == null || last.compareTo(end) < 0 ? last : end;
            }
        }
        all.sort(Comparator.comparing(SchedulePages::id));
        long room = BYTES_MAX;
        for (ScheduledRecord record : all) {
            room -= record.getSerializedSize();
            boolean fits = merged.getRecordsCount() == 0 || (merged.getRecordsCount() < most && room >= 0);
            if (!fits || (end != null && id(record).compareTo(end) > 0)) {
                break;
            }
            merged.addRecords(record);
        }
        boolean more = end != null || merged.getRecordsCount() < all.size();
        return merged.setNextPageToken(
                more ? merged.getRecords(merged.getRecordsCount() - 1).getScheduleId() : "");
    }

    private static ScheduleId id(ScheduledRecord record) {
        return ScheduleId.parse(record.getScheduleId());
    }
}
