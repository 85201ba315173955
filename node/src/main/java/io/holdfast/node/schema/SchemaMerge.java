package io.holdfast.node.schema;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.SchemaTopic;
import io.holdfast.internal.v1.RegistryRecord;
import io.holdfast.internal.v1.SchemaRow;
import io.holdfast.internal.v1.SchemaVersionRow;
import io.holdfast.record.SchemaSubjectNames;
import io.holdfast.v1.MergeSchemasRequest;
import io.holdfast.v1.MergeSchemasResponse;
import io.holdfast.v1.SchemaReference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Takes rows of another registry, unless one changes the meaning of an id, a version or a reference. Like a restore, it parses no schema. */
final class SchemaMerge {

    private final SchemaTable table;
    private final Map<Integer, SchemaRow> newSchemas = new HashMap<>();
    private final Map<VersionKey, SchemaVersionRow> newVersions = new HashMap<>();
    private final List<RegistryRecord> records = new ArrayList<>();

    private SchemaMerge(SchemaTable table) {
        this.table = table;
    }

    static SchemaChange<MergeSchemasResponse> decide(SchemaTable table, MergeSchemasRequest request) {
        if (request.getRowsCount() > SchemaTopic.BATCH_ROWS_MAX) {
            throw Refusal.invalid("merge at most " + SchemaTopic.BATCH_ROWS_MAX + " rows at a time");
        }
        SchemaMerge merge = new SchemaMerge(table);
        for (ByteString bytes : request.getRowsList()) {
            RegistryRecord row = parse(bytes);
            switch (row.getRowCase()) {
                case SCHEMA -> merge.add(row.getSchema());
                case VERSION -> merge.add(row.getVersion());
                case SETTINGS -> merge.records.add(row);
                case ROW_NOT_SET -> throw noRow();
            }
        }
        return new SchemaChange<>(merge.records, MergeSchemasResponse.getDefaultInstance());
    }

    private static RegistryRecord parse(ByteString bytes) {
        try {
            return RegistryRecord.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw noRow();
        }
    }

    private void add(SchemaRow row) {
        if (row.getId() < 1 || row.getReferenceIdsCount() != row.getDefinition().getReferencesCount()) {
            throw noRow();
        }
        SchemaRow old = schema(row.getId());
        if (old != null && !old.getFingerprint().equals(row.getFingerprint())) {
            throw conflict("id " + row.getId());
        }
        if (old != null && (old.hasDefinition() || !row.hasDefinition())) {
            return;
        }
        for (int i = 0; i < row.getReferenceIdsCount(); i++) {
            SchemaReference reference = row.getDefinition().getReferences(i);
            SchemaVersionRow target = version(VersionKey.of(reference));
            if (target == null || target.getId() != row.getReferenceIds(i)) {
                throw conflict("a reference of id " + row.getId());
            }
        }
        newSchemas.put(row.getId(), row);
        records.add(RegistryRecords.of(row.toBuilder()
                .setAssignedBy(old == null ? SchemaIds.MERGED : old.getAssignedBy())
                .build()));
    }

    private void add(SchemaVersionRow row) {
        VersionKey.checkSubject(row.getSubject());
        if (row.getVersion() < 1) {
            throw noRow();
        }
        if (row.getId() == 0 && SchemaSubjectNames.isOwned(row.getSubject())) { // its number stays used
            if (version(VersionKey.of(row)) == null) {
                records.add(RegistryRecords.of(row));
            }
            return;
        }
        SchemaRow schema = schema(row.getId());
        if (schema == null || !schema.hasDefinition()) {
            throw SchemaRefusals.noId(row.getId());
        }
        VersionKey key = VersionKey.of(row);
        SchemaVersionRow old = version(key);
        if (old != null && old.getId() != row.getId()) {
            throw conflict(key.toString());
        }
        boolean mayReplace = row.getDeleted()
                || SchemaSubjectNames.isOwned(row.getSubject()); // a restored topic gets its versions back
        if (old == null || (mayReplace && row.getDeleted() != old.getDeleted())) {
            newVersions.put(key, row);
            records.add(RegistryRecords.of(row));
        }
    }

    private @Nullable SchemaRow schema(int id) {
        return newSchemas.containsKey(id) ? newSchemas.get(id) : table.findSchema(id);
    }

    private @Nullable SchemaVersionRow version(VersionKey key) {
        return newVersions.containsKey(key) ? newVersions.get(key) : table.findVersion(key, true);
    }

    private static Refusal noRow() {
        return Refusal.invalid("send the values of records of a schema registry");
    }

    private static Refusal conflict(String what) {
        return SchemaRefusals.notPermitted("compare the registries again: " + what + " has another schema here");
    }
}
