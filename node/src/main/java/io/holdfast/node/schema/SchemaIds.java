package io.holdfast.node.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import io.holdfast.consensus.metadata.Recoveries;
import io.holdfast.consensus.metadata.SchemaTopic;
import io.holdfast.consensus.raft.ClusterIds;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.SchemaRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Chooses new ids. A registry continues only a series that it has begun itself, and of which it has lost nothing. Any other series can have
 * further ids in records and clients, so it begins a new one far above.
 */
final class SchemaIds {

    static final int JUMP_MIN = 1_000_000;
    private static final int JUMP_MAX = 10_000_000;

    /** Values of {@code assigned_by}. */
    static final long MERGED = 1;

    private static final long IMPORTED = 0;

    private final Supplier<String> identity;
    private final BooleanSupplier hasForeignRecords;
    private final RandomGenerator random;

    /**
     * @param identity differs in each copy of the registry
     * @param hasForeignRecords whether records can have ids of a registry of which the cluster has nothing
     */
    SchemaIds(Supplier<String> identity, BooleanSupplier hasForeignRecords, RandomGenerator random) {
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
                || state.image().topics().values().stream()
                        .anyMatch(topic -> topic.hasMirror()
                                || topic.getAssignmentsList().stream().anyMatch(PartitionAssignment::hasRecovery));
    }

    /** Returns the schema with a new id. */
    SchemaRow assign(SchemaTable table, SchemaRow schema) {
        long skips = table.end() / Recoveries.SKIP_MIN;
        long series =
                Hashing.sha256().hashString(identity.get() + "/" + skips, UTF_8).asLong();
        int last = table.lastIdBy(series);
        int highest = table.highestId();
        boolean continues = highest == 0
                ? skips == 0 && !hasForeignRecords.getAsBoolean()
                : last > table.lastIdBy(IMPORTED) && table.findSchema(last + 1) == null;
        // Two restores of one backup know nothing of each other, so the jump is random.
        long next = continues ? last + 1L : highest + 1L + random.nextInt(JUMP_MIN, JUMP_MAX);
        if (next > Integer.MAX_VALUE) {
            throw SchemaRefusals.notPermitted(
                    "register with an unused id in the mode IMPORT: no id is left above " + highest);
        }
        return schema.toBuilder().setId((int) next).setAssignedBy(series).build();
    }
}
