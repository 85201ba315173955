package io.holdfast.node.gateway;

import io.holdfast.consensus.schedule.SchedulePosition;
import io.holdfast.node.log.ScheduleId;

/** The schedule id of a prepared record, for a protocol whose clients return only numbers. */
public record PreparedId(long topicId, int partition, long number) {
    public static PreparedId of(String scheduleId) {
        ScheduleId id = ScheduleId.parse(scheduleId);
        return new PreparedId(id.topicId(), id.partition(), id.position().number());
    }

    public String scheduleId() {
        return new ScheduleId(topicId, partition, SchedulePosition.prepared(number)).toString();
    }
}
