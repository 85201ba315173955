package io.holdfast.node.queue;

import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.queue.PeekTerms;
import io.holdfast.consensus.queue.PeekedRecords;
import io.holdfast.consensus.queue.PeekedRecords.Peeked;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.PeekPartitionRequest;
import io.holdfast.internal.v1.PeekPartitionResponse;
import io.holdfast.internal.v1.QueueNodeServiceGrpc;
import io.holdfast.node.log.IntactReplicas;
import io.holdfast.node.log.RecordConversion;
import io.holdfast.node.message.MessageSelector;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.Forwarder;
import io.holdfast.node.request.Headers;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.LogRecord;
import io.holdfast.v1.PeekQueueGroupRequest;
import io.holdfast.v1.PeekQueueGroupResponse;
import io.holdfast.v1.QueuedRecord;
import io.holdfast.v1.RecordPhase;
import io.holdfast.v1.StoredRecord;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Lists the unsettled records of a group in pages, partition by partition. Any thread; does not block. */
final class PeekedPages {
    private static final int RECORDS_DEFAULT = 100;
    private static final int RECORDS_MAX = 1_000;
    private static final long BYTES_MAX = 2 << 20;
    /** Most partitions to ask at the same time, if the previous ones had no records. */
    private static final int AT_ONCE_MAX = 8;

    private static final Set<RecordPhase> PHASES = EnumSet.of(
            RecordPhase.RECORD_PHASE_READY,
            RecordPhase.RECORD_PHASE_LEASED,
            RecordPhase.RECORD_PHASE_WAITING,
            RecordPhase.RECORD_PHASE_PARKED);
    private static final Pattern TOKEN = Pattern.compile("(\\d{1,9})@(\\d{1,18})");

    private final ClusterState state;
    private final LocalQueues local;
    private final Forwarder forwarder;

    PeekedPages(ClusterState state, LocalQueues local, Forwarder forwarder) {
        this.state = state;
        this.local = local;
        this.forwarder = forwarder;
    }

    // ---- one partition

    /** Where a page starts, or its part of a partition. */
    private record Place(int partition, long offset) {
        static Place of(String token) {
            Matcher parts = TOKEN.matcher(token);
            if (!parts.matches()) {
                throw Refusal.invalid("use the page_token of the previous page: '" + token + "' is invalid");
            }
            return new Place(Integer.parseInt(parts.group(1)), Long.parseLong(parts.group(2)));
        }

        String token() {
            return partition + "@" + offset;
        }
    }

    static PeekTerms terms(PeekPartitionRequest request) {
        return new PeekTerms(
                Set.copyOf(request.getPhasesList()),
                request.getFromOffset(),
                request.getRecordsMax(),
                request.getBytesMax());
    }

    static PeekPartitionResponse toApi(int partition, PeekedRecords peeked) {
        PeekPartitionResponse.Builder response = PeekPartitionResponse.newBuilder();
        peeked.records().forEach(record -> response.addRecords(toApi(partition, record)));
        return peeked.nextOffset() < 0
                ? response.build()
                : response.setNextOffset(peeked.nextOffset()).build();
    }

    private static QueuedRecord toApi(int partition, Peeked peeked) {
        QueuedRecord.Builder queued = QueuedRecord.newBuilder()
                .setPartition(partition)
                .setOffset(peeked.offset())
                .setPhase(peeked.phase())
                .setDeliveryCount(peeked.delivered())
                .setFailureCount(peeked.failed())
                .setMember(peeked.member())
                .setLastFailure(peeked.lastFailure());
        if (peeked.remainingMs() > 0) {
            queued.setRemaining(Durations.fromMillis(peeked.remainingMs()));
        }
        if (peeked.heldMs() > 0) {
            queued.setHeldFor(Durations.fromMillis(peeked.heldMs()));
        }
        if (peeked.lastFailureMs() > 0) {
            queued.setLastFailureTime(Headers.timestamp(peeked.lastFailureMs()));
        }
        LogRecord record = peeked.record();
        if (record != null) {
            queued.setRecord(StoredRecord.newBuilder()
                    .setPartition(partition)
                    .setOffset(peeked.offset())
                    .setAppendTime(Headers.timestamp(peeked.appendMs()))
                    .setRecord(RecordConversion.toApi(record)));
        }
        return queued.build();
    }

    // ---- all partitions

    /** The requested page, without the response header. */
    CompletableFuture<PeekQueueGroupResponse.Builder> page(
            RequestContext context, GroupRow group, PeekQueueGroupRequest request) {
        Set<RecordPhase> phases = request.getPhasesCount() == 0 ? PHASES : Set.copyOf(request.getPhasesList());
        if (!PHASES.containsAll(phases)) {
            throw Refusal.invalid("choose phases from READY, LEASED, WAITING and PARKED");
        }
        Place from = request.getPageToken().isEmpty() ? new Place(0, 0) : Place.of(request.getPageToken());
        MessageSelector selector = MessageSelector.converting(request.getSelector());
        Page page = new Page(context, group, phases, request);
        page.fill(partitions(group, request.getPartitionsList(), from.partition), from, 1);
        return page.result.thenApply(all -> {
            List<QueuedRecord> wanted =
                    all.getRecordsList().stream().filter(selector::matches).toList();
            return all.clearRecords().addAllRecords(wanted);
        });
    }

    private List<Integer> partitions(GroupRow group, List<Integer> asked, int from) {
        TreeSet<Integer> partitions = new TreeSet<>(asked);
        partitions.forEach(partition -> state.group(group, partition));
        for (int p = 0; asked.isEmpty() && p < state.topic(group).getAssignmentsCount(); p++) {
            partitions.add(p);
        }
        return List.copyOf(partitions.tailSet(from));
    }

    private final class Page {
        private final RequestContext context;
        private final GroupRow group;
        private final Set<RecordPhase> phases;
        private final PeekQueueGroupResponse.Builder response = PeekQueueGroupResponse.newBuilder();
        private final CompletableFuture<PeekQueueGroupResponse.Builder> result = new CompletableFuture<>();
        private int records;
        private long bytes;

        Page(RequestContext context, GroupRow group, Set<RecordPhase> phases, PeekQueueGroupRequest request) {
            this.context = context;
            this.group = group;
            this.phases = phases;
            records = request.getPageSize() == 0 ? RECORDS_DEFAULT : Math.min(request.getPageSize(), RECORDS_MAX);
            bytes = request.getPageBytes() == 0 ? BYTES_MAX : Math.min(request.getPageBytes(), BYTES_MAX);
        }

        /** Asks the first of these partitions, then twice as many at the same time, until the page is full. */
        void fill(List<Integer> partitions, Place from, int atOnce) {
            int now = Math.min(atOnce, partitions.size());
            List<CompletableFuture<PeekPartitionResponse>> parts = new ArrayList<>();
            for (int partition : partitions.subList(0, now)) {
                parts.add(ask(partition, partition == from.partition ? from.offset : 0));
            }
            GrpcFutures.all(parts).whenComplete((answers, failure) -> {
                if (failure != null) {
                    result.completeExceptionally(failure);
                    return;
                }
                for (int i = 0; i < now; i++) {
                    if (!add(partitions.get(i), answers.get(i))) {
                        result.complete(response);
                        return;
                    }
                }
                if (now == partitions.size()) {
                    result.complete(response);
                } else {
                    fill(partitions.subList(now, partitions.size()), from, Math.min(AT_ONCE_MAX, 2 * atOnce));
                }
            });
        }

        private CompletableFuture<PeekPartitionResponse> ask(int partition, long offset) {
            PeekPartitionRequest request = PeekPartitionRequest.newBuilder()
                    .setGroupId(group.getGroupId())
                    .setPartition(partition)
                    .addAllPhases(phases)
                    .setFromOffset(offset)
                    .setRecordsMax(records)
                    .setBytesMax(bytes)
                    .build();
            GroupId id = GroupId.ofPartition(group.getTopicId(), partition);
            return forwarder
                    .run(
                            context,
                            id,
                            () -> local.peek(request),
                            node -> QueueNodeServiceGrpc.newFutureStub(node).peekPartition(request))
                    .exceptionallyCompose(
                            failure -> CompletableFuture.failedFuture(IntactReplicas.ofLeader(state, id, failure)));
        }

        /** Returns false if the page ends in this partition. */
        private boolean add(int partition, PeekPartitionResponse part) {
            for (QueuedRecord record : part.getRecordsList()) {
                int size = record.getSerializedSize();
                if (records == 0 || (response.getRecordsCount() > 0 && size > bytes)) {
                    response.setNextPageToken(new Place(partition, record.getOffset()).token());
                    return false;
                }
                response.addRecords(record);
                records--;
                bytes = Math.max(0, bytes - size);
            }
            if (part.hasNextOffset()) {
                response.setNextPageToken(new Place(partition, part.getNextOffset()).token());
                return false;
            }
            return true;
        }
    }
}
