package io.holdfast.client.grpc;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.FieldMask;
import io.holdfast.client.Compaction;
import io.holdfast.client.PartitionDescription;
import io.holdfast.client.PartitionKeys;
import io.holdfast.client.Partitioner;
import io.holdfast.client.SettledRetention;
import io.holdfast.client.Topic;
import io.holdfast.client.TopicConfig;
import io.holdfast.v1.Route;
import io.holdfast.v1.SplitOff;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;

/** Messages of the topic and route services. */
public final class TopicMessages {
    private TopicMessages() {}

    /** Names each setting, but those that the creation decides only if they are set. */
    public static FieldMask allSettings(TopicConfig config) {
        return mask(field -> switch (field.getNumber()) {
            case io.holdfast.v1.TopicConfig.PARTITIONER_FIELD_NUMBER -> config.partitioner() == Partitioner.KAFKA;
            case io.holdfast.v1.TopicConfig.STREAM_FIELD_NUMBER -> config.stream() != null;
            case io.holdfast.v1.TopicConfig.EPHEMERAL_FIELD_NUMBER -> config.ephemeral();
            default -> true;
        });
    }

    /** Names the fields that have another value. */
    public static FieldMask difference(io.holdfast.v1.TopicConfig before, io.holdfast.v1.TopicConfig after) {
        return mask(field -> !before.getField(field).equals(after.getField(field))
                || (field.hasPresence() && before.hasField(field) != after.hasField(field)));
    }

    private static FieldMask mask(Predicate<FieldDescriptor> wanted) {
        return FieldMask.newBuilder()
                .addAllPaths(io.holdfast.v1.TopicConfig.getDescriptor().getFields().stream()
                        .filter(wanted)
                        .map(FieldDescriptor::getName)
                        .toList())
                .build();
    }

    public static Topic fromProto(io.holdfast.v1.Topic topic) {
        return new Topic(
                topic.getName(),
                topic.getTopicId(),
                fromProto(topic.getConfig()),
                topic.getDeadLetters(),
                topic.getVersion());
    }

    public static TopicConfig fromProto(io.holdfast.v1.TopicConfig config) {
        return TopicConfig.builder()
                .partitions(config.getPartitions())
                .replicas(config.getReplicas())
                .retainFor(CommonMessages.ifSet(config.hasRetainFor(), config.getRetainFor()))
                .retainBytes(config.getRetainBytes())
                .settled(fromProto(config.getSettled()))
                .protectUnsettled(config.getProtectUnsettled())
                .rejectWhenFull(config.getRejectWhenFull())
                .dedupWindow(CommonMessages.ifSet(config.hasDedupWindow(), config.getDedupWindow()))
                .compaction(config.hasCompaction() ? fromProto(config.getCompaction()) : null)
                .publishBytesPerSecond(config.getPublishBytesPerSecond())
                .partitioner(
                        config.getPartitioner() == io.holdfast.v1.Partitioner.PARTITIONER_KAFKA
                                ? Partitioner.KAFKA
                                : Partitioner.RANGES)
                .maxMessageBytes(config.hasMaxMessageBytes() ? config.getMaxMessageBytes() : null)
                .stampAppendTime(config.getStampAppendTime())
                .timestampBeforeMax(
                        CommonMessages.ifSet(config.hasTimestampBeforeMax(), config.getTimestampBeforeMax()))
                .timestampAfterMax(CommonMessages.ifSet(config.hasTimestampAfterMax(), config.getTimestampAfterMax()))
                .kafkaSettings(config.getKafkaSettingsMap())
                .subjects(config.getSubjectsList())
                .ephemeral(config.getEphemeral())
                .partitioned(config.getPartitioned())
                .keepSettledFor(CommonMessages.ifSet(config.hasKeepSettledFor(), config.getKeepSettledFor()))
                .retainLocalFor(CommonMessages.ifSet(config.hasRetainLocalFor(), config.getRetainLocalFor()))
                .retainLocalBytes(config.hasRetainLocalBytes() ? config.getRetainLocalBytes() : null)
                .deduplicate(config.getDeduplicate())
                .stream(config.hasStream() ? StreamMessages.fromProto(config.getStream()) : null)
                .build();
    }

    static SettledRetention fromProto(io.holdfast.v1.SettledRetention settled) {
        return switch (settled) {
            case SETTLED_RETENTION_INTEREST -> SettledRetention.INTEREST;
            case SETTLED_RETENTION_WORK_QUEUE -> SettledRetention.WORK_QUEUE;
            default -> SettledRetention.KEEP;
        };
    }

    private static Compaction fromProto(io.holdfast.v1.Compaction compaction) {
        return Compaction.builder()
                .after(CommonMessages.ifSet(compaction.hasAfter(), compaction.getAfter()))
                .within(CommonMessages.ifSet(compaction.hasWithin(), compaction.getWithin()))
                .keepTombstones(CommonMessages.ifSet(compaction.hasKeepTombstones(), compaction.getKeepTombstones()))
                .build();
    }

    public static io.holdfast.v1.TopicConfig toProto(TopicConfig config) {
        io.holdfast.v1.TopicConfig.Builder proto = io.holdfast.v1.TopicConfig.newBuilder()
                .setPartitions(config.partitions())
                .setReplicas(config.replicas())
                .setRetainBytes(config.retainBytes())
                .setSettled(io.holdfast.v1.SettledRetention.valueOf("SETTLED_RETENTION_" + config.settled()))
                .setProtectUnsettled(config.protectUnsettled())
                .setRejectWhenFull(config.rejectWhenFull())
                .setPublishBytesPerSecond(config.publishBytesPerSecond())
                .setStampAppendTime(config.stampAppendTime())
                .putAllKafkaSettings(config.kafkaSettings())
                .addAllSubjects(config.subjects());
        if (config.partitioner() != null) {
            proto.setPartitioner(io.holdfast.v1.Partitioner.valueOf("PARTITIONER_" + config.partitioner()));
        }
        Optional.ofNullable(config.maxMessageBytes()).ifPresent(proto::setMaxMessageBytes);
        Optional.ofNullable(config.timestampBeforeMax())
                .map(CommonMessages::toProto)
                .ifPresent(proto::setTimestampBeforeMax);
        Optional.ofNullable(config.timestampAfterMax())
                .map(CommonMessages::toProto)
                .ifPresent(proto::setTimestampAfterMax);
        Optional.ofNullable(config.stream()).map(StreamMessages::toProto).ifPresent(proto::setStream);
        proto.setEphemeral(config.ephemeral())
                .setPartitioned(config.partitioned())
                .setDeduplicate(config.deduplicate());
        Optional.ofNullable(config.keepSettledFor())
                .map(CommonMessages::toProto)
                .ifPresent(proto::setKeepSettledFor);
        Optional.ofNullable(config.retainLocalFor())
                .map(CommonMessages::toProto)
                .ifPresent(proto::setRetainLocalFor);
        Optional.ofNullable(config.retainLocalBytes()).ifPresent(proto::setRetainLocalBytes);
        Duration retainFor = config.retainFor();
        if (retainFor != null) {
            proto.setRetainFor(CommonMessages.toProto(retainFor));
        }
        Duration dedupWindow = config.dedupWindow();
        if (dedupWindow != null) {
            proto.setDedupWindow(CommonMessages.toProto(dedupWindow));
        }
        Compaction compaction = config.compaction();
        if (compaction != null) {
            proto.setCompaction(toProto(compaction));
        }
        return proto.build();
    }

    /** As a node describes the source of a mirror: without replicas, and without a value for ranges. */
    public static io.holdfast.v1.TopicConfig toDefinition(TopicConfig config) {
        io.holdfast.v1.TopicConfig.Builder proto = toProto(config).toBuilder().clearReplicas();
        return (config.partitioner() == Partitioner.RANGES ? proto.clearPartitioner() : proto).build();
    }

    private static io.holdfast.v1.Compaction toProto(Compaction compaction) {
        io.holdfast.v1.Compaction.Builder proto = io.holdfast.v1.Compaction.newBuilder();
        Duration after = compaction.after();
        if (after != null) {
            proto.setAfter(CommonMessages.toProto(after));
        }
        Duration within = compaction.within();
        if (within != null) {
            proto.setWithin(CommonMessages.toProto(within));
        }
        Duration keepTombstones = compaction.keepTombstones();
        if (keepTombstones != null) {
            proto.setKeepTombstones(CommonMessages.toProto(keepTombstones));
        }
        return proto.build();
    }

    public static io.holdfast.v1.PartitionKeys toProto(PartitionKeys keys) {
        io.holdfast.v1.PartitionKeys.Builder proto = io.holdfast.v1.PartitionKeys.newBuilder()
                .setHashFirst((int) keys.hashFirst())
                .setHashLast((int) keys.hashLast());
        PartitionKeys.Split split = keys.split();
        if (split != null) {
            proto.setSplitOff(SplitOff.newBuilder().setParent(split.parent()).setParentEnd(split.parentEnd()));
        }
        return proto.build();
    }

    public static PartitionDescription fromProto(Route route) {
        PartitionKeys.Split split = route.hasSplitOff()
                ? new PartitionKeys.Split(
                        route.getSplitOff().getParent(), route.getSplitOff().getParentEnd())
                : null;
        return new PartitionDescription(
                CommonMessages.fromProto(route.getPartition()),
                route.getLeaderNode(),
                route.getReplicaNodesList(),
                new PartitionKeys(
                        Integer.toUnsignedLong(route.getHashFirst()),
                        Integer.toUnsignedLong(route.getHashLast()),
                        split));
    }
}
