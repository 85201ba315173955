package io.holdfast.client;

import io.holdfast.client.grpc.ScheduleMessages;
import io.holdfast.v1.CancelScheduledRequest;
import io.holdfast.v1.CommitPreparedRequest;
import io.holdfast.v1.ListBacklogsRequest;
import io.holdfast.v1.ListScheduledRequest;
import io.holdfast.v1.ListScheduledResponse;
import io.holdfast.v1.MetricServiceGrpc;
import io.holdfast.v1.RollBackPreparedRequest;
import io.holdfast.v1.ScheduleServiceGrpc;
import io.holdfast.v1.ScheduledKind;
import java.util.Collection;
import java.util.List;

/**
 * Lists and cancels scheduled records: see {@link ProducerRecord#withDeliverAt}. Lists and decides prepared records: see {@link
 * Producer#prepare}. Methods block, try other nodes if one does not answer, and throw {@link HoldfastException}. Thread-safe.
 */
public final class ScheduleAdmin {
    private final UnaryCalls calls;

    ScheduleAdmin(UnaryCalls calls) {
        this.calls = calls;
    }

    /**
     * The scheduled records of a topic, the next one first. Without its prepared records.
     *
     * @param page {@link ScheduledPage#nextPage} of the previous page; empty for the first page
     * @param max records on the page, 1 to 1,000; 0 for 100. Large records can make it fewer
     */
    public ScheduledPage list(String topic, String page, int max) {
        return ScheduleMessages.fromProto(topic, list(topic, page, max, ScheduledKind.SCHEDULED_KIND_UNSPECIFIED));
    }

    /** The same as {@link #list}, followed by the prepared records. For programs that copy a topic. */
    public ScheduledPage listAll(String topic, String page, int max) {
        return ScheduleMessages.fromProto(topic, list(topic, page, max, ScheduledKind.SCHEDULED_KIND_ALL));
    }

    private ListScheduledResponse list(String topic, String page, int max, ScheduledKind kind) {
        ListScheduledRequest request = ListScheduledRequest.newBuilder()
                .setTopic(topic)
                .setPageToken(page)
                .setPageSize(max)
                .setKind(kind)
                .build();
        return calls.repeat(ScheduleServiceGrpc::newBlockingStub, service -> service.listScheduled(request));
    }

    /**
     * Cancels records. Each is either cancelled or delivered, never both. Returns one result for each, in order.
     *
     * @param ids of scheduled records, at most 10,000
     */
    public List<CancelResult> cancel(String topic, Collection<String> ids) {
        CancelScheduledRequest request = CancelScheduledRequest.newBuilder()
                .setTopic(topic)
                .addAllScheduleIds(ids)
                .build();
        return calls
                .once(ScheduleServiceGrpc::newBlockingStub, service -> service.cancelScheduled(request))
                .getResultsList()
                .stream()
                .map(ScheduleMessages::fromProto)
                .toList();
    }

    /** The prepared records of a topic. The parameters are those of {@link #list}. */
    public PreparedPage listPrepared(String topic, String page, int max) {
        return ScheduleMessages.prepared(topic, list(topic, page, max, ScheduledKind.SCHEDULED_KIND_PREPARED));
    }

    /**
     * The topics that have prepared records, among the first 1,000 by name that have scheduled or prepared ones. Partitions whose leader
     * does not answer are missing.
     */
    public List<PreparedBacklog> preparedBacklogs() {
        ListBacklogsRequest request = ListBacklogsRequest.newBuilder()
                .setWithScheduled(true)
                .setPageSize(1)
                .build();
        return ScheduleMessages.prepared(
                calls.repeat(MetricServiceGrpc::newBlockingStub, service -> service.listBacklogs(request)));
    }

    /**
     * Appends a prepared record to its topic, once. You can repeat the call, or leave a failed one to your {@link PreparedChecker}.
     *
     * @throws HoldfastException ALREADY_DECIDED if the record was rolled back. SCHEDULE_NOT_FOUND if it never existed, or the partition
     *     has forgotten its decision
     */
    public void commit(PreparedRecord prepared) {
        commit(prepared.record().topic(), prepared.id(), prepared.messageId());
    }

    /** The same as {@link #commit(PreparedRecord)} for the record that has both ids. */
    public void commit(String topic, String id, String messageId) {
        CommitPreparedRequest request = CommitPreparedRequest.newBuilder()
                .setTopic(topic)
                .setScheduleId(id)
                .setMessageId(messageId)
                .build();
        calls.repeat(ScheduleServiceGrpc::newBlockingStub, service -> service.commitPrepared(request));
    }

    /**
     * Deletes a prepared record. Call it only if your database can no longer commit the work: a failed commit may have taken effect.
     *
     * @throws HoldfastException ALREADY_DECIDED if the record was committed. Otherwise like {@link #commit(PreparedRecord)}
     */
    public void rollBack(PreparedRecord prepared) {
        rollBack(prepared.record().topic(), prepared.id(), prepared.messageId());
    }

    /** The same as {@link #rollBack(PreparedRecord)} for the record that has both ids. */
    public void rollBack(String topic, String id, String messageId) {
        RollBackPreparedRequest request = RollBackPreparedRequest.newBuilder()
                .setTopic(topic)
                .setScheduleId(id)
                .setMessageId(messageId)
                .build();
        calls.repeat(ScheduleServiceGrpc::newBlockingStub, service -> service.rollBackPrepared(request));
    }
}
