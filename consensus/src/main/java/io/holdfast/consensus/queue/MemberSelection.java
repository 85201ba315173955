package io.holdfast.consensus.queue;

import io.holdfast.consensus.Refusal;
import io.holdfast.record.LogRecord;
import io.holdfast.v1.QueueConfig;
import java.util.function.ToIntFunction;

/**
 * The records that one member wants of its group. The others stay ready for other members.
 *
 * @param selector equal for members with the same condition
 * @param condition gives the deliveries of a record that the member wants, as a set of {@link #delivery} bits
 * @param keepsMessageGroups whether the header JMSXGroupID is a sticky key, whatever the order of the group is
 */
public record MemberSelection(String selector, ToIntFunction<LogRecord> condition, boolean keepsMessageGroups) {
    public static final int EVERY_DELIVERY = -1;
    public static final MemberSelection ALL = new MemberSelection("", record -> EVERY_DELIVERY, false);

    /** The bit for a delivery, counted from 1. The last bit also stands for all later ones. */
    public static int delivery(int count) {
        return 1 << (Math.min(count, Integer.SIZE) - 1);
    }

    /** @throws Refusal if the members of such a group cannot have selectors */
    public static void checkPossible(QueueConfig group) {
        if (QueuePolicy.isKeyed(group.getOrder()) || group.hasStreamConsumer()) {
            throw impossible();
        }
    }

    static Refusal impossible() {
        return Refusal.invalid("consume without a selector: the group has a keyed order, or consumes a stream");
    }
}
