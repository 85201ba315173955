package io.holdfast.client.grpc;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.FieldMask;
import io.holdfast.client.DeadLetterExchange;
import io.holdfast.client.DecisionResult;
import io.holdfast.client.ParkedDecision;
import io.holdfast.client.Position;
import io.holdfast.client.PushConfig;
import io.holdfast.client.QueueGroup;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueGroupDescription;
import io.holdfast.client.QueueOrder;
import io.holdfast.client.QueueOverflow;
import io.holdfast.client.QueuePriority;
import io.holdfast.client.QueuedPage;
import io.holdfast.client.QueuedRecord;
import io.holdfast.client.RecordExplanation;
import io.holdfast.client.RecordPhase;
import io.holdfast.client.RecordPlace;
import io.holdfast.client.RedriveResult;
import io.holdfast.client.SeekResult;
import io.holdfast.client.TopicPartition;
import io.holdfast.v1.DecideParkedResult;
import io.holdfast.v1.DescribeQueueGroupResponse;
import io.holdfast.v1.ExplainRecordResponse;
import io.holdfast.v1.ParkedPlace;
import io.holdfast.v1.PeekQueueGroupResponse;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueuePartition;
import io.holdfast.v1.SoughtPartition;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/** Messages of the service for queue groups. */
public final class QueueGroupMessages {
    private QueueGroupMessages() {}

    /** Names each setting, but subjects and the filter only if they are set: they cannot be changed. */
    public static FieldMask allSettings(QueueGroupConfig config) {
        return mask(field -> switch (field.getNumber()) {
            case QueueConfig.SUBJECTS_FIELD_NUMBER -> !config.subjects().isEmpty();
            case QueueConfig.FILTER_FIELD_NUMBER -> config.filter() != null;
            case QueueConfig.STREAM_CONSUMER_FIELD_NUMBER -> config.streamConsumer() != null;
            case QueueConfig.EPHEMERAL_FIELD_NUMBER -> config.ephemeral();
            case QueueConfig.EXCLUDED_PARTITIONS_FIELD_NUMBER -> false; // an outdated list would drop a backlog
            default -> true;
        });
    }

    /** Names the fields that have another value. */
    public static FieldMask difference(QueueConfig before, QueueConfig after) {
        return mask(field -> !before.getField(field).equals(after.getField(field))
                || (field.hasPresence() && before.hasField(field) != after.hasField(field)));
    }

    private static FieldMask mask(Predicate<FieldDescriptor> wanted) {
        return FieldMask.newBuilder()
                .addAllPaths(QueueConfig.getDescriptor().getFields().stream()
                        .filter(wanted)
                        .map(FieldDescriptor::getName)
                        .toList())
                .build();
    }

    public static QueueGroup fromProto(io.holdfast.v1.QueueGroup group) {
        return new QueueGroup(
                group.getTopic(),
                group.getName(),
                group.getGroupId(),
                fromProto(group.getConfig()),
                CommonMessages.fromProto(group.getCreated()),
                group.getVersion(),
                group.getDisplayName());
    }

    private static QueueGroupConfig fromProto(QueueConfig config) {
        return QueueGroupConfig.builder()
                .start(config.hasStart() ? CommonMessages.fromProto(config.getStart()) : null)
                .lease(CommonMessages.ifSet(config.hasLease(), config.getLease()))
                .failuresMax(config.getFailuresMax())
                .retryDelay(CommonMessages.ifSet(config.hasRetryDelay(), config.getRetryDelay()))
                .retryDelayMax(CommonMessages.ifSet(config.hasRetryDelayMax(), config.getRetryDelayMax()))
                .inFlightMax(config.getInFlightMax())
                .memberInFlightMax(config.getMemberInFlightMax())
                .order(fromProto(config.getOrder()))
                .discardDead(config.getDiscardDead())
                .paused(config.getPaused())
                .priority(fromProto(config.getPriority()))
                .leaseTotalMax(CommonMessages.ifSet(config.hasLeaseTotalMax(), config.getLeaseTotalMax()))
                .subjects(config.getSubjectsList())
                .streamConsumer(
                        config.hasStreamConsumer() ? StreamMessages.fromProto(config.getStreamConsumer()) : null)
                .delayAfterLease(config.getDelayAfterLease())
                .ephemeral(config.getEphemeral())
                .excludedPartitions(config.getExcludedPartitionsList())
                .unlimitedFailures(config.getUnlimitedFailures())
                .ttl(CommonMessages.ifSet(config.hasTtl(), config.getTtl()))
                .expireEagerly(config.getExpireEagerly())
                .backlogMax(config.hasBacklogMax() ? config.getBacklogMax() : null)
                .backlogBytesMax(config.hasBacklogBytesMax() ? config.getBacklogBytesMax() : null)
                .overflow(
                        config.getOverflow() == io.holdfast.v1.QueueOverflow.QUEUE_OVERFLOW_REFUSE_NEW
                                ? QueueOverflow.REFUSE_NEW
                                : QueueOverflow.DROP_OLDEST)
                .deadLetterDropped(config.getDeadLetterDropped())
                .deadLetterExchange(config.hasDeadLetterExchange() ? fromProto(config.getDeadLetterExchange()) : null)
                .priorityMax(config.getPriorityMax())
                .filter(config.getFilter())
                .deadLetterTopic(config.getDeadLetterTopic())
                .push(config.hasPush() ? PushMessages.fromProto(config.getPush()) : null)
                .build();
    }

    private static DeadLetterExchange fromProto(io.holdfast.v1.DeadLetterExchange target) {
        return new DeadLetterExchange(
                target.getNamespace(),
                target.getExchange(),
                target.hasRoutingKey() ? target.getRoutingKey() : null,
                target.getQueue());
    }

    private static QueueOrder fromProto(io.holdfast.v1.QueueOrder order) {
        return switch (order) {
            case QUEUE_ORDER_KEYED -> QueueOrder.KEYED;
            case QUEUE_ORDER_KEYED_SKIP_FAILED -> QueueOrder.KEYED_SKIP_FAILED;
            case QUEUE_ORDER_STICKY -> QueueOrder.STICKY;
            case QUEUE_ORDER_EXCLUSIVE -> QueueOrder.EXCLUSIVE;
            case QUEUE_ORDER_KEYED_PARK_FAILED -> QueueOrder.KEYED_PARK_FAILED;
            default -> QueueOrder.UNORDERED;
        };
    }

    private static QueuePriority fromProto(io.holdfast.v1.QueuePriority priority) {
        return switch (priority) {
            case QUEUE_PRIORITY_STRICT -> QueuePriority.STRICT;
            case QUEUE_PRIORITY_WEIGHTED -> QueuePriority.WEIGHTED;
            case QUEUE_PRIORITY_QUORUM -> QueuePriority.QUORUM;
            default -> QueuePriority.IGNORED;
        };
    }

    public static QueueConfig toProto(QueueGroupConfig config) {
        QueueConfig.Builder proto = QueueConfig.newBuilder()
                .setFailuresMax(config.failuresMax())
                .setInFlightMax(config.inFlightMax())
                .setMemberInFlightMax(config.memberInFlightMax())
                .setOrder(io.holdfast.v1.QueueOrder.valueOf("QUEUE_ORDER_" + config.order()))
                .setDiscardDead(config.discardDead())
                .setPaused(config.paused())
                .addAllSubjects(config.subjects())
                .setFilter(Objects.requireNonNullElse(config.filter(), ""))
                .setDelayAfterLease(config.delayAfterLease())
                .setEphemeral(config.ephemeral())
                .addAllExcludedPartitions(config.excludedPartitions())
                .setUnlimitedFailures(config.unlimitedFailures())
                .setPriority(io.holdfast.v1.QueuePriority.valueOf("QUEUE_PRIORITY_" + config.priority()));
        Optional.ofNullable(config.streamConsumer())
                .map(StreamMessages::toProto)
                .ifPresent(proto::setStreamConsumer);
        Position start = config.start();
        if (start != null) {
            proto.setStart(CommonMessages.toProto(start));
        }
        Duration lease = config.lease();
        if (lease != null) {
            proto.setLease(CommonMessages.toProto(lease));
        }
        Duration leaseTotalMax = config.leaseTotalMax();
        if (leaseTotalMax != null) {
            proto.setLeaseTotalMax(CommonMessages.toProto(leaseTotalMax));
        }
        Duration retryDelay = config.retryDelay();
        if (retryDelay != null) {
            proto.setRetryDelay(CommonMessages.toProto(retryDelay));
        }
        Duration retryDelayMax = config.retryDelayMax();
        if (retryDelayMax != null) {
            proto.setRetryDelayMax(CommonMessages.toProto(retryDelayMax));
        }
        PushConfig push = config.push();
        if (push != null) {
            proto.setPush(PushMessages.toProto(push));
        }
        addBacklog(config, proto);
        return proto.build();
    }

    private static void addBacklog(QueueGroupConfig config, QueueConfig.Builder proto) {
        proto.setExpireEagerly(config.expireEagerly())
                .setDeadLetterDropped(config.deadLetterDropped())
                .setPriorityMax(config.priorityMax());
        Duration ttl = config.ttl();
        if (ttl != null) {
            proto.setTtl(CommonMessages.toProto(ttl));
        }
        Long backlogMax = config.backlogMax();
        if (backlogMax != null) {
            proto.setBacklogMax(backlogMax);
        }
        Long backlogBytesMax = config.backlogBytesMax();
        if (backlogBytesMax != null) {
            proto.setBacklogBytesMax(backlogBytesMax);
        }
        if (config.overflow() == QueueOverflow.REFUSE_NEW) {
            proto.setOverflow(io.holdfast.v1.QueueOverflow.QUEUE_OVERFLOW_REFUSE_NEW);
        }
        DeadLetterExchange target = config.deadLetterExchange();
        String topic = config.deadLetterTopic();
        if (topic != null) {
            if (target != null) {
                throw new IllegalArgumentException(
                        "remove the dead-letter topic or the dead-letter exchange: they exclude each other");
            }
            proto.setDeadLetterTopic(topic);
        }
        if (target != null) {
            io.holdfast.v1.DeadLetterExchange.Builder exchange = proto.getDeadLetterExchangeBuilder()
                    .setNamespace(target.namespace())
                    .setExchange(target.exchange())
                    .setQueue(target.queue());
            String routingKey = target.routingKey();
            if (routingKey != null) {
                exchange.setRoutingKey(routingKey);
            }
        }
    }

    public static QueueGroupDescription description(DescribeQueueGroupResponse response) {
        return new QueueGroupDescription(
                fromProto(response.getGroup()),
                response.getPartitionsList().stream()
                        .map(QueueGroupMessages::fromProto)
                        .toList());
    }

    private static QueueGroupDescription.Partition fromProto(QueuePartition partition) {
        return new QueueGroupDescription.Partition(
                partition.getPartition(),
                partition.getFloor(),
                partition.getNext(),
                partition.getEnd(),
                partition.getReady(),
                partition.getLeased(),
                partition.getWaiting(),
                partition.getParked(),
                partition.getDead(),
                partition.getDeadPending(),
                CommonMessages.ifSet(partition.hasOldestAge(), partition.getOldestAge()),
                partition.getSettledPerSecond(),
                partition.getProducedPerSecond(),
                CommonMessages.ifSet(partition.hasDrain(), partition.getDrain()),
                partition.getMembersList().stream()
                        .map(member -> new QueueGroupDescription.Member(member.getMember(), member.getLeases()))
                        .toList(),
                partition.getDeadLetterState().toByteArray(),
                CommonMessages.ifFailed(partition.hasError(), partition.getError()),
                partition.getReadyIsUpperBound());
    }

    public static SeekResult fromProto(String topic, SoughtPartition sought) {
        return new SeekResult(
                TopicPartition.of(topic, sought.getPartition()),
                sought.getFrom(),
                sought.getTo(),
                CommonMessages.ifFailed(sought.hasError(), sought.getError()));
    }

    public static RecordExplanation explanation(ExplainRecordResponse response) {
        return new RecordExplanation(
                fromProto(response.getPhase()),
                response.getDeliveryCount(),
                response.getFailureCount(),
                response.getMember(),
                CommonMessages.ifSet(response.hasRemaining(), response.getRemaining()),
                response.getLastFailure(),
                response.getExplanationList(),
                hold(response),
                response.getTransactionalId());
    }

    private static RecordExplanation.TransactionHold hold(ExplainRecordResponse response) {
        return switch (response.getTransactionHold()) {
            case TRANSACTION_HOLD_UNCOMMITTED -> RecordExplanation.TransactionHold.UNCOMMITTED;
            case TRANSACTION_HOLD_BEHIND -> RecordExplanation.TransactionHold.BEHIND;
            case TRANSACTION_HOLD_SETTLING -> RecordExplanation.TransactionHold.SETTLING;
            default -> RecordExplanation.TransactionHold.NONE;
        };
    }

    static RecordPhase fromProto(io.holdfast.v1.RecordPhase phase) {
        return switch (phase) {
            case RECORD_PHASE_READY -> RecordPhase.READY;
            case RECORD_PHASE_LEASED -> RecordPhase.LEASED;
            case RECORD_PHASE_WAITING -> RecordPhase.WAITING;
            case RECORD_PHASE_SETTLED -> RecordPhase.SETTLED;
            case RECORD_PHASE_DEAD -> RecordPhase.DEAD;
            case RECORD_PHASE_GONE -> RecordPhase.GONE;
            case RECORD_PHASE_PARKED -> RecordPhase.PARKED;
            default -> RecordPhase.NOT_WRITTEN;
        };
    }

    public static io.holdfast.v1.RecordPhase toProto(RecordPhase phase) {
        return io.holdfast.v1.RecordPhase.valueOf("RECORD_PHASE_" + phase);
    }

    public static QueuedPage page(String topic, PeekQueueGroupResponse response) {
        return new QueuedPage(
                response.getRecordsList().stream()
                        .map(record -> fromProto(topic, record))
                        .toList(),
                response.getNextPageToken());
    }

    private static QueuedRecord fromProto(String topic, io.holdfast.v1.QueuedRecord queued) {
        return new QueuedRecord(
                new RecordPlace(queued.getPartition(), queued.getOffset()),
                fromProto(queued.getPhase()),
                queued.getDeliveryCount(),
                queued.getFailureCount(),
                queued.getMember(),
                CommonMessages.ifSet(queued.hasRemaining(), queued.getRemaining()),
                queued.getLastFailure(),
                queued.hasLastFailureTime() ? CommonMessages.fromProto(queued.getLastFailureTime()) : null,
                queued.hasRecord() ? RecordMessages.fromProto(topic, queued.getRecord()) : null,
                CommonMessages.ifSet(queued.hasHeldFor(), queued.getHeldFor()),
                queued.hasHolder() ? ConnectionMessages.consumer(queued.getHolder()) : null);
    }

    public static ParkedPlace toProto(RecordPlace place) {
        return ParkedPlace.newBuilder()
                .setPartition(place.partition())
                .setOffset(place.offset())
                .build();
    }

    public static io.holdfast.v1.ParkedDecision toProto(ParkedDecision decision) {
        return io.holdfast.v1.ParkedDecision.valueOf("PARKED_DECISION_" + decision);
    }

    public static DecisionResult fromProto(DecideParkedResult result) {
        return new DecisionResult(CommonMessages.ifFailed(result.hasError(), result.getError()));
    }

    public static RedriveResult fromProto(io.holdfast.v1.RedriveResult result) {
        return new RedriveResult(CommonMessages.ifFailed(result.hasError(), result.getError()));
    }
}
