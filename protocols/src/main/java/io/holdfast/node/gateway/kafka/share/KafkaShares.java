package io.holdfast.node.gateway.kafka.share;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.TopicView;
import io.holdfast.node.gateway.kafka.share.KafkaShareSession.Acknowledgement;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.node.gateway.kafka.wire.KafkaTopicIds;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.RequestContext;
import io.holdfast.protocols.kafka.KafkaContext;
import io.holdfast.protocols.kafka.PartitionRef;
import io.holdfast.v1.Delivery;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.message.ShareFetchResponseData.ShareFetchableTopicResponse;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/** Delivers records to a consumer of a share group, and settles them. A connection has one session at a time. Any thread. */
public final class KafkaShares {
    private static final int OPENS = 0;
    private static final int CLOSES = -1;
    /**
     * As the current leader in an answer, this makes a client take the leader from its metadata. It would ignore any named leader, because
     * a topic keeps its leader epoch. That includes the default of the field, which is node 0 in epoch 0.
     */
    private static final int NO_LEADER = -1;

    private final KafkaContext gateway;
    private final KafkaTopicIds ids;
    private @Nullable KafkaShareSession session;

    public KafkaShares(KafkaContext gateway) {
        this.gateway = gateway;
        this.ids = new KafkaTopicIds(gateway.catalog());
    }

    /** Gives back what the client has not settled. */
    public synchronized void close() {
        if (session != null) {
            session.close();
            session = null;
        }
    }

    /** The session of a request; null if it has none. */
    private synchronized @Nullable KafkaShareSession session(String group, String member, int epoch) {
        if (epoch == OPENS) {
            close();
            session = new KafkaShareSession(gateway, group, member);
            return session;
        }
        return session != null && session.isOf(group, member) ? session : null;
    }

    private static short refusal(@Nullable KafkaShareSession found, int epoch) {
        return found == null
                ? KafkaErrors.SHARE_SESSION_NOT_FOUND
                : epoch == OPENS || epoch == CLOSES || found.continuesWith(epoch)
                        ? KafkaErrors.NONE
                        : KafkaErrors.INVALID_SHARE_SESSION_EPOCH;
    }

    public CompletableFuture<ShareFetchResponseData> fetch(RequestContext context, ShareFetchRequestData request) {
        int epoch = request.shareSessionEpoch();
        KafkaShareSession found = session(request.groupId(), request.memberId(), epoch);
        short refusal = refusal(found, epoch);
        if (found == null || refusal != KafkaErrors.NONE) {
            return CompletableFuture.completedFuture(new ShareFetchResponseData().setErrorCode(refusal));
        }
        Map<PartitionRef, PartitionData> answers = new HashMap<>();
        List<CompletableFuture<Void>> settled = new ArrayList<>();
        request.topics()
                .forEach(topic -> topic.partitions().forEach(one -> {
                    PartitionRef place = place(topic.topicId(), one.partitionIndex());
                    if (!ids.of(place.topicId()).equals(topic.topicId())) {
                        throw Refusal.invalid(
                                "refresh the metadata: topic " + topic.topicId() + " belongs to another cluster");
                    }
                    found.add(place);
                    if (!one.acknowledgementBatches().isEmpty()) {
                        PartitionData answer = answers.computeIfAbsent(place, KafkaShares::answer);
                        settled.add(found.acknowledge(
                                        context,
                                        place,
                                        one.acknowledgementBatches().stream()
                                                .map(said -> new Acknowledgement(
                                                        said.firstOffset(), said.lastOffset(), said.acknowledgeTypes()))
                                                .toList())
                                .thenAccept(answer::setAcknowledgeErrorCode));
                    }
                }));
        // Last, because a client names a partition in both lists when it sends its last acknowledgements.
        request.forgottenTopicsData()
                .forEach(topic -> topic.partitions().forEach(one -> found.remove(place(topic.topicId(), one))));
        return GrpcFutures.all(settled)
                .thenCompose(ok -> {
                    if (epoch == CLOSES) {
                        close();
                    }
                    return epoch == CLOSES || request.isRenewAck()
                            ? CompletableFuture.<Void>completedFuture(null)
                            : lease(context, found, request, answers);
                })
                .thenApply(ok -> response(answers).setAcquisitionLockTimeoutMs(found.leaseMs(context)));
    }

    /**
     * Adds records or errors to the answers. Each partition of the session can have an error, also if the request does not name it: only
     * then does the client look for its new leader.
     */
    private CompletableFuture<Void> lease(
            RequestContext context,
            KafkaShareSession found,
            ShareFetchRequestData request,
            Map<PartitionRef, PartitionData> answers) {
        List<PartitionRef> led = new ArrayList<>();
        for (PartitionRef place : found.places()) {
            short error = error(context, place);
            if (error == KafkaErrors.NONE) {
                led.add(place);
            } else {
                answers.computeIfAbsent(place, KafkaShares::answer).setErrorCode(error);
            }
        }
        int records = request.maxRecords() > 0 ? request.maxRecords() : request.batchSize();
        return found.lease(context, led, records, request.maxBytes(), answers.isEmpty() ? request.maxWaitMs() : 0)
                .thenAccept(
                        leased -> leased.forEach((place, some) -> answers.computeIfAbsent(place, KafkaShares::answer)
                                .setRecords(some.records())
                                .setAcquiredRecords(acquired(some.deliveries()))))
                .exceptionally(failure -> {
                    short error = KafkaErrors.ofLease(failure);
                    led.forEach(place ->
                            answers.computeIfAbsent(place, KafkaShares::answer).setErrorCode(error));
                    return null;
                });
    }

    private static PartitionRef place(Uuid topic, int partition) {
        return new PartitionRef(topic.getLeastSignificantBits(), partition);
    }

    private short error(RequestContext context, PartitionRef place) {
        try {
            return gateway.queues().toPoll(context, place) == null ? KafkaErrors.UNKNOWN_TOPIC_ID : KafkaErrors.NONE;
        } catch (Refusal e) {
            return KafkaErrors.ofRead(e);
        }
    }

    private static PartitionData answer(PartitionRef place) {
        PartitionData answer =
                new PartitionData().setPartitionIndex(place.partition()).setRecords(MemoryRecords.EMPTY);
        answer.currentLeader().setLeaderId(NO_LEADER).setLeaderEpoch(TopicView.NO_EPOCH);
        return answer;
    }

    private static List<AcquiredRecords> acquired(List<Delivery> deliveries) {
        List<AcquiredRecords> ranges = new ArrayList<>();
        for (Delivery one : deliveries) {
            long offset = one.getRecord().getOffset();
            short count = (short) Math.min(Short.MAX_VALUE, one.getDeliveryCount());
            AcquiredRecords last = ranges.isEmpty() ? null : ranges.get(ranges.size() - 1);
            if (last != null && last.lastOffset() == offset - 1 && last.deliveryCount() == count) {
                last.setLastOffset(offset);
            } else {
                ranges.add(new AcquiredRecords()
                        .setFirstOffset(offset)
                        .setLastOffset(offset)
                        .setDeliveryCount(count));
            }
        }
        return ranges;
    }

    private ShareFetchResponseData response(Map<PartitionRef, PartitionData> answers) {
        ShareFetchResponseData response = new ShareFetchResponseData();
        answers.forEach((place, answer) -> {
            Uuid id = ids.of(place.topicId());
            ShareFetchableTopicResponse topic = response.responses().find(id);
            if (topic == null) {
                topic = new ShareFetchableTopicResponse().setTopicId(id);
                response.responses().add(topic);
            }
            topic.partitions().add(answer);
        });
        return response;
    }

    public CompletableFuture<ShareAcknowledgeResponseData> acknowledge(
            RequestContext context, ShareAcknowledgeRequestData request) {
        int epoch = request.shareSessionEpoch();
        KafkaShareSession found = epoch == OPENS ? null : session(request.groupId(), request.memberId(), epoch);
        short refusal = refusal(found, epoch);
        if (found == null || refusal != KafkaErrors.NONE) {
            return CompletableFuture.completedFuture(new ShareAcknowledgeResponseData().setErrorCode(refusal));
        }
        ShareAcknowledgeResponseData response =
                new ShareAcknowledgeResponseData().setAcquisitionLockTimeoutMs(found.leaseMs(context));
        List<CompletableFuture<Void>> settled = new ArrayList<>();
        request.topics().forEach(topic -> {
            ShareAcknowledgeTopicResponse answers = new ShareAcknowledgeTopicResponse().setTopicId(topic.topicId());
            response.responses().add(answers);
            topic.partitions().forEach(one -> {
                ShareAcknowledgeResponseData.PartitionData answer =
                        new ShareAcknowledgeResponseData.PartitionData().setPartitionIndex(one.partitionIndex());
                answer.currentLeader().setLeaderId(NO_LEADER).setLeaderEpoch(TopicView.NO_EPOCH);
                answers.partitions().add(answer);
                settled.add(found.acknowledge(
                                context,
                                place(topic.topicId(), one.partitionIndex()),
                                one.acknowledgementBatches().stream()
                                        .map(said -> new Acknowledgement(
                                                said.firstOffset(), said.lastOffset(), said.acknowledgeTypes()))
                                        .toList())
                        .thenAccept(answer::setErrorCode));
            });
        });
        return GrpcFutures.all(settled).thenApply(ok -> {
            if (epoch == CLOSES) {
                close();
            }
            return response;
        });
    }
}
