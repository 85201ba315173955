package io.holdfast.consensus.metadata;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.v1.Common;
import io.holdfast.v1.ErrorReason;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Determines which commands, rows and files the nodes of a cluster may write: those that every version with this level understands. The
 * level is part of the metadata. It only increases, by a command that takes effect if all nodes support the new level. A cluster can
 * therefore run two versions during an upgrade, and each node can return to the older version until the level is raised.
 *
 * <p>An older replica ignores a field that it does not know, and its state would differ. So each stored field that is newer than level 1
 * names its level with the option {@code feature_level}. Metadata commands are checked by {@link #requireFieldsOf}. Other writers ask {@link
 * MetadataImage#supports} first if the level is above {@link #SERVED}. What a command does when it is applied at a lower level never changes.
 */
public final class FeatureLevel {
    /** The highest level that this version supports. */
    public static final int KNOWN = 6;

    /** The level of all fields that are marked {@code feature_level = 2}, and of the behaviour that depends on them. */
    public static final int SECOND = 2;

    /** The level of all fields that are marked {@code feature_level = 3}, and of the behaviour that depends on them. */
    public static final int THIRD = 3;

    /** The level of all fields that are marked {@code feature_level = 4}, and of the behaviour that depends on them. */
    public static final int FOURTH = 4;

    /** The level of all fields that are marked {@code feature_level = 5}, and of the behaviour that depends on them. */
    public static final int FIFTH = 5;

    /** The level of all fields that are marked {@code feature_level = 6}, and of the behaviour that depends on them. */
    public static final int SIXTH = 6;

    /** The lowest level at which a node opens partitions and serves clients. Only code that applies commands or reads files knows lower ones. */
    public static final int SERVED = FIFTH;

    private FeatureLevel() {}

    /**
     * Refuses a feature that the cluster's level does not allow.
     *
     * @param feature as the user knows it, for the message
     */
    public static void require(MetadataImage image, int level, String feature) {
        if (level > SERVED && !image.supports(level)) { // after a start, the image can be older than the migration
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_INVALID_REQUEST,
                    "install the new version on all nodes, then run holdfast cluster upgrade: " + feature
                            + " needs feature level " + level + ", but the cluster is at level "
                            + image.clusterNodes().featureLevel(),
                    Map.of("feature_level", Integer.toString(level)));
        }
    }

    /** Refuses a message that sets, at any depth, a field or a value that the cluster's level does not allow. */
    public static void requireFieldsOf(MetadataImage image, Message stored) {
        if (image.supports(KNOWN)) {
            return;
        }
        stored.getAllFields().forEach((field, value) -> {
            require(image, of(field), field.getName());
            for (Object element : value instanceof List<?> list ? list : List.of(value)) {
                if (element instanceof Message nested) {
                    requireFieldsOf(image, nested);
                } else if (element instanceof EnumValueDescriptor choice) {
                    require(image, of(choice), choice.getName());
                }
            }
        });
    }

    /** The level that a field names; 0 if it names none. */
    static int of(FieldDescriptor field) {
        return field.getOptions().getExtension(Common.featureLevel);
    }

    /** The level that a value names; 0 if it names none. */
    static int of(EnumValueDescriptor value) {
        return value.getOptions().getExtension(Common.valueFeatureLevel);
    }

    /** The highest level that all these nodes support. */
    public static int common(Collection<NodeRow> nodes) {
        return nodes.stream().mapToInt(NodeRow::getFeatureLevel).min().orElse(0);
    }

    /** The level to which a cluster can be raised now, or the one that it has. */
    public static int highest(MetadataImage image) {
        return Math.max(
                image.clusterNodes().featureLevel(), common(image.nodes().values()));
    }

    /** Nodes that support a lower level than at least one other. */
    public static List<Integer> heldBackBy(Collection<NodeRow> nodes) {
        int highest = nodes.stream().mapToInt(NodeRow::getFeatureLevel).max().orElse(0);
        return nodes.stream()
                .filter(node -> node.getFeatureLevel() < highest)
                .map(NodeRow::getNodeId)
                .toList();
    }

    /** The error message of a node whose version is too old for its cluster. */
    public static String tooOld(int node, int known, int level) {
        return "install a newer version on node " + node + ": the cluster is at feature level " + level
                + ", but this version supports only " + known;
    }
}
