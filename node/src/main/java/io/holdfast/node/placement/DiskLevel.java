package io.holdfast.node.placement;

import io.holdfast.node.metadata.NodeDisk;
import org.jspecify.annotations.Nullable;

/** How full a disk is. The gap between LOW and HIGH keeps replicas from moving back and forth. */
enum DiskLevel {
    /** Up to 75 %, or unknown. It takes any replica that leaves it at this level. */
    LOW,
    /** Up to 85 %. */
    MIDDLE,
    /** It gives replicas away, and takes only those that have no better place. */
    HIGH,
    /** Nearly full. It takes no replica. */
    FULL;

    /** The level that a disk would have with so many more bytes. */
    static DiskLevel of(@Nullable NodeDisk disk, long moreBytes) {
        double fill = disk == null ? 0 : disk.fill(moreBytes);
        if (fill > 1) {
            return FULL;
        }
        return fill > NodeDisk.PRESSURE_FILL ? HIGH : fill > 0.75 ? MIDDLE : LOW;
    }

    boolean isAbove(DiskLevel other) {
        return compareTo(other) > 0;
    }
}
