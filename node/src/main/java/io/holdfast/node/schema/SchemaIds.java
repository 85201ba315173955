package io.holdfast.node.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import io.holdfast.consensus.metadata.Recoveries;
import io.holdfast.consensus.metadata.SchemaTopic;
import io.holdfast.consensus.raft.ClusterIds;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.SchemaRow;
import io.holdfast.internal.v1.SchemaVersionRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.record.SchemaSubjectNames;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Chooses new ids, and the numbers of versions that records name. A registry continues only a series that it has begun itself, and of which it has lost nothing. Any other series can have
 * further ids in records and clients, so it begins a new one far above.
 */
final class SchemaIds {

    static final int JUMP_MIN = 1_000_000;
    private static final int JUMP_MAX = 10_000_000;

    private static final int VERSION_JUMP_MIN = 10_000;
    private static final int VERSION_JUMP_MAX = 1_000_000;

    /** Values of {@code assigned_by}. */
    static final long MERGED = 1;

    private static final long IMPORTED = 0;

    private final Supplier<String> identity;
    private final BooleanSupplier hasForeignRecords;
    private final BooleanSupplier wasDiscarded;
    private final RandomGenerator random;

    /**
     * @param identity differs in each copy of the registry
     * @param hasForeignRecords whether records can have ids of a registry of which the cluster has nothing
     * @param wasDiscarded whether the cluster has deleted an earlier registry
     */
    SchemaIds(
            Supplier<String> identity,
            BooleanSupplier hasForeignRecords,
            BooleanSupplier wasDiscarded,
            RandomGenerator random) {
        this.wasDiscarded = wasDiscarded;
        this.identity = identity;
        this.hasForeignRecords = hasForeignRecords;
        this.random = random;
    }

    static String identity(ClusterState state) {
        TopicRow topic = state.image().topic(SchemaTopic.NAME);
        return topic == null
                ? ""
                : state.clusterId() + "/" + topic.getTopicId() + "/"
                        + topic.getMirror().getEpoch();
    }

    static boolean hasForeignRecords(ClusterState state) {
        return ClusterIds.recoveries(state.clusterId()) > 0
                || state.image().topicsIncludingDeleted().values().stream()
                        .anyMatch(topic -> topic.hasMirror()
                                || topic.getAssignmentsList().stream().anyMatch(PartitionAssignment::hasRecovery));
    }

    /** Returns the schema with a new id. */
    SchemaRow assign(SchemaTable table, SchemaRow schema) {
        long series = series(table);
        int last = table.lastIdBy(series);
        int highest = table.highestId();
        boolean continues = highest == 0
                ? !mayHaveLostRows(table) && !hasForeignRecords.getAsBoolean()
                : last > table.lastIdBy(IMPORTED) && table.findSchema(last + 1) == null;
        // Two restores of one backup know nothing of each other, so the jump is random.
        long next = continues ? last + 1L : highest + 1L + random.nextInt(JUMP_MIN, JUMP_MAX);
        if (next > Integer.MAX_VALUE) {
            throw SchemaRefusals.notPermitted(
                    "register with an unused id in the mode IMPORT: no id is left above " + highest);
        }
        return schema.toBuilder().setId((int) next).setAssignedBy(series).build();
    }

    /** Records name the versions of an owned subject by their numbers, so those jump over lost ones too. */
    long nextVersion(SchemaTable table, String subject) {
        int highest = table.highestVersion(subject);
        if (!SchemaSubjectNames.isOwned(subject) || !mayHaveLostRows(table)) {
            return highest + 1L;
        }
        SchemaVersionRow last = table.findVersion(new VersionKey(subject, highest), true);
        boolean continues = last != null && table.schema(last.getId()).getAssignedBy() == series(table);
        return highest + 1L + (continues ? 0 : random.nextInt(VERSION_JUMP_MIN, VERSION_JUMP_MAX));
    }

    private boolean mayHaveLostRows(SchemaTable table) {
        return skips(table) > 0 || wasDiscarded.getAsBoolean();
    }

    private long series(SchemaTable table) {
        return Hashing.sha256()
                .hashString(identity.get() + "/" + skips(table), UTF_8)
                .asLong();
    }

    private static long skips(SchemaTable table) {
        return table.end() / Recoveries.SKIP_MIN;
    }
}
