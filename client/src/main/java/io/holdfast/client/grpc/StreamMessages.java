package io.holdfast.client.grpc;

import com.google.common.base.Strings;
import io.holdfast.client.StreamConfig;
import io.holdfast.client.StreamConsumerConfig;
import java.util.Optional;

/** Converts the settings of streams and their consumers. */
public final class StreamMessages {
    private StreamMessages() {}

    static StreamConfig fromProto(io.holdfast.v1.StreamConfig config) {
        return new StreamConfig(
                config.getRecordsMax(),
                config.getBytesMax(),
                config.getSubjectRecordsMax(),
                CommonMessages.ifSet(config.hasAgeMax(), config.getAgeMax()),
                config.getRecordBytesMax(),
                config.getRejectWhenFull(),
                config.getRejectWhenSubjectFull(),
                TopicMessages.fromProto(config.getSettled()),
                config.getAllowRollup(),
                config.getSealed(),
                config.getDenyDelete(),
                config.getDenyPurge(),
                config.getFirstOffset(),
                Strings.emptyToNull(config.getJetstreamJson()));
    }

    public static io.holdfast.v1.StreamConfig toProto(StreamConfig config) {
        io.holdfast.v1.StreamConfig.Builder proto = io.holdfast.v1.StreamConfig.newBuilder()
                .setRecordsMax(config.recordsMax())
                .setBytesMax(config.bytesMax())
                .setSubjectRecordsMax(config.subjectRecordsMax())
                .setRecordBytesMax(config.recordBytesMax())
                .setRejectWhenFull(config.rejectWhenFull())
                .setRejectWhenSubjectFull(config.rejectWhenSubjectFull())
                .setSettled(io.holdfast.v1.SettledRetention.valueOf("SETTLED_RETENTION_" + config.settled()))
                .setAllowRollup(config.allowRollup())
                .setSealed(config.sealed())
                .setDenyDelete(config.denyDelete())
                .setDenyPurge(config.denyPurge())
                .setFirstOffset(config.firstOffset())
                .setJetstreamJson(Strings.nullToEmpty(config.jetstreamJson()));
        Optional.ofNullable(config.ageMax()).map(CommonMessages::toProto).ifPresent(proto::setAgeMax);
        return proto.build();
    }

    static StreamConsumerConfig fromProto(io.holdfast.v1.StreamConsumerConfig config) {
        return new StreamConsumerConfig(
                config.getExpiryDelaysList().stream()
                        .map(CommonMessages::fromProto)
                        .toList(),
                CommonMessages.ifSet(config.hasIdleMax(), config.getIdleMax()),
                config.getLastPerSubjectUntil(),
                config.getParkDead(),
                Strings.emptyToNull(config.getDeliverSubject()),
                Strings.emptyToNull(config.getJetstreamJson()));
    }

    static io.holdfast.v1.StreamConsumerConfig toProto(StreamConsumerConfig config) {
        io.holdfast.v1.StreamConsumerConfig.Builder proto = io.holdfast.v1.StreamConsumerConfig.newBuilder()
                .addAllExpiryDelays(config.expiryDelays().stream()
                        .map(CommonMessages::toProto)
                        .toList())
                .setLastPerSubjectUntil(config.lastPerSubjectUntil())
                .setParkDead(config.parkDead())
                .setDeliverSubject(Strings.nullToEmpty(config.deliverSubject()))
                .setJetstreamJson(Strings.nullToEmpty(config.jetstreamJson()));
        Optional.ofNullable(config.idleMax()).map(CommonMessages::toProto).ifPresent(proto::setIdleMax);
        return proto.build();
    }
}
