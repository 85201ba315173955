package io.holdfast.node.log;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.SubjectHomes;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.subject.FoundRecord;
import io.holdfast.consensus.subject.LastValueSearch;
import io.holdfast.consensus.subject.LastValueSearch.Position;
import io.holdfast.consensus.subject.SubjectSelection;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.request.Headers;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.Page;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.SubjectNames;
import io.holdfast.node.response.MemoryGrant;
import io.holdfast.v1.ReadConsistency;
import io.holdfast.v1.ReadLastValuesRequest;
import io.holdfast.v1.ReadLastValuesResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Answers ReadLastValues from the local replica. Any thread. */
final class LastValueReads {
    private final NodeContext node;
    private final Reads reads;
    private final LargeRecords large;

    LastValueReads(NodeContext node, Reads reads) {
        this.node = node;
        this.reads = reads;
        this.large = new LargeRecords(node);
    }

    CompletableFuture<ReadLastValuesResponse> read(
            RequestContext context, GroupId group, ReadLastValuesRequest request) {
        long deadline = context.deadlineNanos();
        SubjectSelection selection =
                reads.selection(group, request.getSubjectsCount() == 0 ? List.of(">") : request.getSubjectsList());
        Position token = request.getPageToken().isEmpty() ? null : LastValuesToken.parse(group, request.getPageToken());
        PartitionReplica replica = reads.replica(group);
        CompletableFuture<Void> fresh;
        if (token == null) {
            Reads.countUse(context, replica, request.getConsistency());
            fresh = reads.fresh(replica, request.getConsistency(), deadline);
        } else if (token.asOf() > replica.stableOffset()) { // the first page came from a replica that was ahead
            fresh = reads.fresh(replica, ReadConsistency.getDefaultInstance(), deadline);
        } else {
            fresh = CompletableFuture.completedFuture(null);
        }
        int bytesMax = Reads.bytesMax(node.config().limits());
        return fresh.thenComposeAsync(
                ok -> context.withMemory(bytesMax, grant -> {
                    reads.checkInUse(group, replica);
                    Position from = token == null ? first(request, replica.stableOffset()) : token;
                    if (from.asOf() > replica.stableOffset()) {
                        throw LastValuesToken.invalid();
                    }
                    ReadLastValuesResponse page = large.read(
                            group,
                            List.of(from.asOf(), request.hashCode()),
                            grant,
                            () -> page(group, replica, request, selection, from, Math.min(bytesMax, grant.bytes())),
                            ReadLastValuesResponse::getRecordsList);
                    keep(grant, page);
                    return CompletableFuture.completedFuture(page);
                }),
                node.executor());
    }

    static void keep(MemoryGrant grant, ReadLastValuesResponse page) {
        grant.keep(page.getSerializedSize(), page.getRecordsCount());
    }

    private static Position first(ReadLastValuesRequest request, long end) {
        boolean isEarlier = request.hasUntilOffset() && Long.compareUnsigned(request.getUntilOffset(), end) < 0;
        return Position.first(
                isEarlier ? request.getUntilOffset() : end,
                request.getAfterSubject().isEmpty() ? null : SubjectNames.subject(request.getAfterSubject()));
    }

    private ReadLastValuesResponse page(
            GroupId group,
            PartitionReplica replica,
            ReadLastValuesRequest request,
            SubjectSelection selection,
            Position from,
            long bytesMax) {
        int recordsMax = Page.size(Math.max(0, request.getPageSize()));
        TopicRow topic = node.state().image().topic(group.topicId());
        LastValueSearch.Page page = replica.subjects()
                .lastValues(selection, from, recordsMax, bytesMax, topic != null && SubjectHomes.storesSubjects(topic));
        if (replica.log().hasObjects()) { // after the search, because records can move during it
            throw Refusal.invalid(
                    "read the records instead: the last value of a subject can be in the tier, which has no index of subjects");
        }
        ReadLastValuesResponse.Builder response =
                ReadLastValuesResponse.newBuilder().setNextOffset(from.asOf());
        for (FoundRecord found : page.records()) {
            response.addRecords(RecordConversion.toApi(group.partition(), found));
            node.metrics().read(group.topicId(), found.record().sizeInBytes());
        }
        Position next = page.next();
        if (next != null) {
            response.setNextPageToken(LastValuesToken.of(group, next));
        }
        return response.setHeader(node.headers()
                        .header()
                        .setTerm(replica.group().term())
                        .setSessionToken(Headers.token(request.getConsistency().getSessionToken(), group, from.asOf())))
                .build();
    }
}
