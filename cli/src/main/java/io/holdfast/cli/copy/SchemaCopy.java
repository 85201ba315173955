package io.holdfast.cli.copy;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Topic;
import io.holdfast.consensus.metadata.SchemaTopic;
import io.holdfast.internal.v1.RegistryRecord;
import io.holdfast.record.SchemaSubjectNames;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Merges the schemas of a backup or a cluster into the registry of one other cluster, which stays in use. For one thread. */
public final class SchemaCopy {

    private static final int CALL_BYTES = 256 << 10;

    private final RegistryRows from = new RegistryRows();
    private final RegistryRows to = new RegistryRows();
    private Set<String> followed = Set.of();
    private Set<String> restored = Set.of();
    /** The changes of both sides at the last merge. */
    private long merged;

    public static boolean isRegistry(Topic topic) {
        return SchemaTopic.isRegistry(topic.name(), topic.config().kafkaSettings());
    }

    public static SchemaCopy of(HoldfastClient source) {
        SchemaCopy copy = new SchemaCopy();
        copy.read(source, RegistryEnd.of(source));
        return copy;
    }

    /** Reads what is new since the last call. */
    public void read(HoldfastClient source, RegistryEnd end) {
        from.catchUp(source, end);
    }

    /** The subjects of these mirrored topics also get the soft deletions and the settings of their source. */
    public void follow(Set<String> topics) {
        merged = topics.equals(followed) ? merged : 0;
        followed = Set.copyOf(topics);
    }

    /** Takes the next batch of the registry's topic in a backup. */
    public void add(ByteBuffer batch) {
        from.add(batch);
    }

    /** After the last batch: these topics take the subjects that they own with them, each to its new name. */
    public void restore(Map<String, String> newNames) {
        restored = Set.copyOf(newNames.values());
        Map<String, String> subjects = new HashMap<>();
        newNames.forEach((old, name) -> subjects.put(SchemaSubjectNames.owned(old), SchemaSubjectNames.owned(name)));
        from.rename(subjects);
    }

    /** The number of versions that the target lacks. Throws if an id has another meaning there. */
    public int check(HoldfastClient target) {
        return versions(missing(target));
    }

    /** Returns the number of versions that it has added. It adds none if {@link #check} throws. */
    public int mergeInto(HoldfastClient target) {
        List<RegistryRecord> rows = missing(target);
        for (int next = 0; next < rows.size(); ) {
            List<byte[]> call = new ArrayList<>();
            for (int bytes = 0;
                    next < rows.size() && bytes < CALL_BYTES && call.size() < SchemaTopic.BATCH_ROWS_MAX;
                    next++) {
                call.add(rows.get(next).toByteArray());
                bytes += rows.get(next).getSerializedSize();
            }
            target.backups().mergeSchemas(call);
        }
        merged = from.changes() + to.changes();
        return versions(rows);
    }

    private List<RegistryRecord> missing(HoldfastClient target) {
        if (from.changes() == 0) {
            return List.of();
        }
        to.catchUp(target, RegistryEnd.of(target));
        if (merged == from.changes() + to.changes()) {
            return List.of();
        }
        return MissingSchemas.between(from, to, followed, restored);
    }

    private static int versions(List<RegistryRecord> rows) {
        return (int) rows.stream().filter(row -> row.getVersion().getId() != 0).count();
    }
}
