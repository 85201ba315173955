package io.holdfast.consensus.metadata;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.MetadataImageRow;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.PartitionRecovery;
import io.holdfast.internal.v1.RecoveryPhase;
import io.holdfast.internal.v1.Survivor;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.v1.ForgottenTransaction;
import io.holdfast.v1.MirrorRole;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The transactions that were aborted since the last recovery began, and questions about the recovery of a partition. Immutable.
 *
 * @param forgotten the latest ones, oldest first
 */
public record Recoveries(List<ForgottenTransaction> forgotten) implements MetadataSection {
    static final Recoveries EMPTY = new Recoveries(List.of());

    /** The best survivor is the greatest. A damaged one cannot be copied, but it is better than one without entries. */
    public static final Comparator<Survivor> BY_COMPLETENESS = Comparator.comparing(
                    (Survivor one) -> one.getLastIndex() > 0 && !one.getIsDamaged())
            .thenComparing(Survivor::getLastTerm)
            .thenComparing(Survivor::getLastIndex)
            .thenComparing(one -> -one.getNodeId());

    /** A recovery or a forced promotion skips at least so many offsets. */
    public static final long SKIP_MIN = 1_000_000_000;

    /**
     * The skip of a recovery whose survivor has every acknowledged entry. It leaves no gap, and changes no table. It needs feature level 5: an
     * earlier version takes it for a skip of one offset.
     */
    public static final long LOSSLESS = 1;

    private static final int FORGOTTEN_KEPT = 1_000;

    static Recoveries of(MetadataImageRow snapshot) {
        return new Recoveries(snapshot.getForgottenTransactionsList());
    }

    @Override
    public void store(MetadataImageRow.Builder snapshot) {
        snapshot.addAllForgottenTransactions(forgotten);
    }

    Recoveries with(ForgottenTransaction transaction) {
        List<ForgottenTransaction> all = Stream.concat(forgotten.stream(), Stream.of(transaction))
                .distinct()
                .toList();
        return new Recoveries(all.subList(Math.max(0, all.size() - FORGOTTEN_KEPT), all.size()));
    }

    /**
     * How many offsets a recovery leaves unused in a topic. A mirror leaves none, because its source gives it the lost records again.
     * Nodes of an earlier feature level do not know this exception. {@link #LOSSLESS} stays, because it skips nothing.
     */
    public static long skip(MetadataImage image, TopicRow topic, long wanted) {
        boolean isMirror = Mirrors.follows(topic) && topic.getMirror().getRole() == MirrorRole.MIRROR_ROLE_FOLLOWING;
        return isMirror && wanted != LOSSLESS && image.supports(FeatureLevel.FOURTH) ? 0 : wanted;
    }

    public static boolean isLossless(PartitionAssignment partition) {
        return partition.getRecovery().getSkip() == LOSSLESS;
    }

    public static boolean isUnderWay(PartitionAssignment partition) {
        return partition.hasRecovery() && partition.getRecovery().getPhase() != RecoveryPhase.RECOVERY_PHASE_DONE;
    }

    /** The recoveries that are not complete. */
    public static Map<GroupId, PartitionRecovery> underWay(MetadataImage image) {
        Map<GroupId, PartitionRecovery> recoveries = new LinkedHashMap<>();
        for (TopicRow topic : image.topicsIncludingDeleted().values()) {
            for (int p = 0; p < topic.getAssignmentsCount(); p++) {
                if (isUnderWay(topic.getAssignments(p))) {
                    recoveries.put(
                            MetadataImage.group(topic, p),
                            topic.getAssignments(p).getRecovery());
                }
            }
        }
        return recoveries;
    }

    /** The nodes that have the next step of a recovery that is under way. Empty if it has no survivor, or has lost the chosen one. */
    public static List<Integer> awaitedNodes(MetadataImage image, PartitionRecovery recovery) {
        if (recovery.getPhase() == RecoveryPhase.RECOVERY_PHASE_SEALING) {
            return recovery.getAwaitedNodesList();
        }
        NodeRow node = image.nodes().get(recovery.getSurvivor().getNodeId());
        return node != null && isChosen(recovery, node) ? List.of(node.getNodeId()) : List.of();
    }

    /** Whether this node must now continue the partition. */
    public static boolean isChosen(PartitionRecovery recovery, NodeRow node) {
        return recovery.getPhase() == RecoveryPhase.RECOVERY_PHASE_CHOSEN
                && recovery.getSurvivor().getNodeId() == node.getNodeId()
                && recovery.getSurvivor().getIncarnation().equals(node.getIncarnation());
    }

    /** The nodes that may have a replica of a partition. */
    public static List<Integer> holders(PartitionAssignment partition) {
        return Stream.concat(partition.getReplicaNodesList().stream(), partition.getLeavingNodesList().stream())
                .toList();
    }
}
