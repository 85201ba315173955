package io.holdfast.node.metadata;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.SpaceReport;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The disk of a node, as that node has reported it.
 *
 * @param freeBytesMin with less free space, the disk is nearly full
 * @param replicaBytes the sizes of the largest replicas; the others count as empty
 * @param refusedCopies the partitions that the node should copy, but has no room for
 */
public record NodeDisk(
        long totalBytes,
        long freeBytes,
        long freeBytesMin,
        Map<GroupId, Long> replicaBytes,
        Set<GroupId> refusedCopies) {
    /** Above this {@link #fill}, a disk is under pressure: its node frees space, even if that takes more work. */
    public static final double PRESSURE_FILL = 0.85;

    public boolean isNearlyFull() {
        return freeBytes < freeBytesMin;
    }

    /** The used part of the space that the node may use, if it had so many more bytes. Above 1, the disk is nearly full. */
    public double fill(long moreBytes) {
        long usable = totalBytes - freeBytesMin;
        return usable <= 0 ? Double.POSITIVE_INFINITY : (double) (totalBytes - freeBytes + moreBytes) / usable;
    }

    public long bytesOf(GroupId group) {
        return replicaBytes.getOrDefault(group, 0L);
    }

    /** Whether the replica of this partition cannot keep up for lack of room. */
    public boolean lacksRoomFor(GroupId group) {
        return isNearlyFull() || refusedCopies.contains(group);
    }

    public SpaceReport toReport() {
        SpaceReport.Builder report = SpaceReport.newBuilder()
                .setTotalBytes(totalBytes)
                .setFreeBytes(freeBytes)
                .setFreeBytesMin(freeBytesMin);
        replicaBytes.forEach((group, bytes) -> report.addReplicasBuilder()
                .setGroupId(ByteString.copyFrom(group.bytes()))
                .setBytes(bytes));
        refusedCopies.forEach(group -> report.addRefusedGroupIds(ByteString.copyFrom(group.bytes())));
        return report.build();
    }

    static NodeDisk of(SpaceReport report) {
        Map<GroupId, Long> replicas = new HashMap<>();
        report.getReplicasList()
                .forEach(one -> replicas.put(GroupId.of(one.getGroupId().toByteArray()), one.getBytes()));
        Set<GroupId> refused = new HashSet<>();
        report.getRefusedGroupIdsList().forEach(id -> refused.add(GroupId.of(id.toByteArray())));
        return new NodeDisk(report.getTotalBytes(), report.getFreeBytes(), report.getFreeBytesMin(), replicas, refused);
    }
}
