package io.holdfast.consensus.queue;

import com.google.protobuf.util.Durations;
import io.holdfast.consensus.filter.GroupFilter;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueOverflow;
import io.holdfast.v1.QueuePriority;

/**
 * The expiry and the limits of a queue group's backlog: the records that wait for a member or for their retry. Immutable.
 *
 * @param ttlMs time to live of all records, or {@link #UNLIMITED}
 * @param expiresEagerly whether records expire without a request of a member
 * @param recordsMax most records in the backlog, or {@link #UNLIMITED}
 * @param bytesMax most bytes of their values, or {@link #UNLIMITED}
 * @param refusesNew whether a full backlog refuses new records; otherwise it drops the oldest
 * @param keepsDropped whether records that expire or overflow become dead letters
 * @param routesDead whether dead letters go to an exchange
 * @param priorityMax highest priority of a group that compares all its records; otherwise 0
 * @param hasDefaultLevels whether such a group sets no highest priority, so that records have their {@link Priorities}
 * @param hasQuorumOrder see {@link QuorumOrder}
 */
public record BacklogPolicy(
        long ttlMs,
        boolean expiresEagerly,
        long recordsMax,
        long bytesMax,
        boolean refusesNew,
        boolean keepsDropped,
        boolean routesDead,
        int priorityMax,
        boolean hasDefaultLevels,
        boolean hasQuorumOrder) {
    static final long UNLIMITED = Long.MAX_VALUE;

    public static BacklogPolicy of(QueueConfig config) {
        boolean hasDefaultLevels = config.getPriority() == QueuePriority.QUEUE_PRIORITY_STRICT
                && config.getPriorityMax() == 0
                && !GroupFilter.of(config).isSelective();
        return new BacklogPolicy(
                config.hasTtl() ? Durations.toMillis(config.getTtl()) : UNLIMITED,
                config.getExpireEagerly() || config.hasTtl() || config.getDeadLetterDropped(),
                config.hasBacklogMax() ? config.getBacklogMax() : UNLIMITED,
                config.hasBacklogBytesMax() ? config.getBacklogBytesMax() : UNLIMITED,
                config.getOverflow() == QueueOverflow.QUEUE_OVERFLOW_REFUSE_NEW,
                config.getDeadLetterDropped(),
                config.hasDeadLetterExchange(),
                hasDefaultLevels ? Priorities.LEVELS - 1 : config.getPriorityMax(),
                hasDefaultLevels,
                config.getPriority() == QueuePriority.QUEUE_PRIORITY_QUORUM);
    }

    /** Whether the group needs a {@link BacklogSweep} from time to time. */
    public boolean isSwept() {
        return expiresEagerly || isLimited() || indexesPriorities();
    }

    boolean indexesPriorities() {
        return priorityMax > 0 || hasQuorumOrder;
    }

    /** Whether a late sweep would be noticed. Otherwise it only frees the disk, since each question about the group sweeps first. */
    public boolean isUrgent() {
        return keepsDropped || isLimited() || priorityMax > 0;
    }

    /** Whether appends need the {@link BacklogAdmission}. */
    public boolean limitsAppends() {
        return isLimited() && refusesNew;
    }

    public boolean limitsBytes() {
        return bytesMax != UNLIMITED;
    }

    boolean dropsOldest() {
        return isLimited() && !refusesNew;
    }

    /** The limits, for people. */
    String limits() {
        String records = recordsMax + " records";
        String bytes = bytesMax + " bytes";
        return !limitsBytes() ? records : recordsMax == UNLIMITED ? bytes : records + " and " + bytes;
    }

    private boolean isLimited() {
        return recordsMax != UNLIMITED || limitsBytes();
    }
}
