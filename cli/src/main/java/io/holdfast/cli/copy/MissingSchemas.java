package io.holdfast.cli.copy;

import com.google.common.collect.Sets;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.WriteOutcome;
import io.holdfast.internal.v1.RegistryRecord;
import io.holdfast.internal.v1.SchemaRow;
import io.holdfast.internal.v1.SchemaSettingsRow;
import io.holdfast.internal.v1.SchemaVersionRow;
import io.holdfast.record.SchemaSubjectNames;
import io.holdfast.v1.SchemaReference;
import io.holdfast.v1.SchemaSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the rows that make all ids of one registry readable in another. Where the target has gone its own way with a subject, it gets the
 * versions as softly deleted ones, because nobody has checked their compatibility with its own.
 */
final class MissingSchemas {
    private final RegistryRows from;
    private final RegistryRows to;
    private final Set<String> followed = new HashSet<>();
    private final List<RegistryRecord> rows = new ArrayList<>();
    private final Set<SchemaVersionRow> seenVersions = new HashSet<>();
    private final Set<Integer> seenIds = new HashSet<>();
    /** The subjects in which a number has two ids, each with the highest number in use on either side. */
    private final Map<String, Integer> lastNumbers = new HashMap<>();
    /** Those of them in which the target has a version of its own. In the others, the source has only used a number again. */
    private final Set<String> diverged = new HashSet<>();

    private MissingSchemas(RegistryRows from, RegistryRows to) {
        this.from = from;
        this.to = to;
    }

    /**
     * Each row follows those that it needs. Throws SCHEMA_CONFLICT if an id would get a second meaning.
     *
     * @param mirrors see {@link SchemaCopy#follow}
     * @param restored see {@link SchemaCopy#restore}
     */
    static List<RegistryRecord> between(RegistryRows from, RegistryRows to, Set<String> mirrors, Set<String> restored) {
        MissingSchemas missing = new MissingSchemas(from, to);
        mirrors.forEach(topic -> missing.followed.addAll(SchemaSubjectNames.of(topic)));
        from.settings.values().forEach(missing::addSettings);
        from.schemas.values().forEach(missing::compare);
        Sets.union(mirrors, restored)
                .forEach(topic ->
                        from.versions(SchemaSubjectNames.owned(topic)).values().forEach(missing::addWithItsNumber));
        from.subjects.keySet().forEach(missing::findDivergence);
        from.subjects.values().forEach(versions -> versions.values().forEach(missing::addVersion));
        missing.followed.forEach(missing::addDeletions);
        return missing.rows;
    }

    /** Those of the whole registry would change the target's own subjects. A mode is about one cluster. */
    private void addSettings(SchemaSettingsRow row) {
        String subject = row.getSubject();
        SchemaSettings own = to.settings
                .getOrDefault(subject, SchemaSettingsRow.getDefaultInstance())
                .getSettings();
        SchemaSettingsRow.Builder copy = row.toBuilder();
        copy.getSettingsBuilder().setModeValue(own.getModeValue());
        boolean isUnset = !to.settings.containsKey(subject) && (!subject.isEmpty() || to.subjects.isEmpty());
        if (!copy.getSettings().equals(own) && (isUnset || followed.contains(subject))) {
            rows.add(RegistryRecord.newBuilder().setSettings(copy).build());
        }
    }

    private void compare(SchemaRow schema) {
        SchemaRow present = to.schemas.get(schema.getId());
        if (present != null && !present.getFingerprint().equals(schema.getFingerprint())) {
            throw conflict("id " + schema.getId() + " has different schemas in the two registries");
        }
        if (present == null && !schema.hasDefinition()) { // records can still have the id of a deleted schema
            rows.add(RegistryRecord.newBuilder().setSchema(schema).build());
        }
    }

    /** The copied records name this version by its number, so it cannot get another one. */
    private void addWithItsNumber(SchemaVersionRow version) {
        int other = to.version(version.getSubject(), version.getVersion()).getId();
        if (isTaken(version) || (version.getId() == 0 && other != 0 && !from.schemas.containsKey(other))) {
            throw conflict("version " + version.getVersion() + " of subject '" + version.getSubject()
                    + "' differs in the two registries: delete it permanently in the target");
        }
        if (version.getId() == 0 && !to.versions(version.getSubject()).containsKey(version.getVersion())) {
            rows.add(RegistryRecord.newBuilder().setVersion(version).build());
        }
        if (from.schema(version.getId()).hasDefinition()
                && seenVersions.add(version)
                && !version.equals(to.version(version.getSubject(), version.getVersion()))) {
            addSchema(from.schema(version.getId()));
            rows.add(RegistryRecord.newBuilder().setVersion(version).build());
        }
    }

    private void findDivergence(String subject) {
        if (from.versions(subject).values().stream().anyMatch(this::isTaken)) {
            lastNumbers.put(
                    subject,
                    Math.max(
                            from.versions(subject).lastKey(),
                            to.versions(subject).lastKey()));
            if (!followed.contains(subject)
                    || to.versions(subject).values().stream()
                            .anyMatch(one -> one.getId() != 0 && !from.schemas.containsKey(one.getId()))) {
                diverged.add(subject);
            }
        }
    }

    private void addDeletions(String subject) {
        Set<Integer> live = from.versions(subject).values().stream()
                .filter(one -> !one.getDeleted())
                .map(SchemaVersionRow::getId)
                .collect(Collectors.toSet());
        for (SchemaVersionRow one : to.versions(subject).values()) {
            boolean isFromSource = from.schemas.containsKey(one.getId()) && from.subjects.containsKey(subject);
            if (isFromSource && !one.getDeleted() && !live.contains(one.getId())) {
                rows.add(RegistryRecord.newBuilder()
                        .setVersion(one.toBuilder().setDeleted(true))
                        .build());
            }
        }
    }

    private boolean isTaken(SchemaVersionRow version) {
        int other = to.version(version.getSubject(), version.getVersion()).getId();
        return version.getId() != 0 && other != 0 && other != version.getId();
    }

    private void addVersion(SchemaVersionRow version) {
        String subject = version.getSubject();
        boolean isPresent = isTaken(version)
                ? to.versions(subject).values().stream().anyMatch(one -> one.getId() == version.getId())
                : to.version(subject, version.getVersion()).getId() != 0;
        if (isPresent || !from.schema(version.getId()).hasDefinition() || !seenVersions.add(version)) {
            return;
        }
        addSchema(from.schema(version.getId()));
        boolean wasRemoved = !isTaken(version) && to.versions(subject).containsKey(version.getVersion());
        rows.add(RegistryRecord.newBuilder()
                .setVersion(version.toBuilder()
                        .setVersion(
                                isTaken(version) ? lastNumbers.merge(subject, 1, Integer::sum) : version.getVersion())
                        .setDeleted(version.getDeleted() || wasRemoved || diverged.contains(subject)))
                .build());
    }

    private void addSchema(SchemaRow schema) {
        if (to.schema(schema.getId()).hasDefinition() || !seenIds.add(schema.getId())) {
            return;
        }
        for (SchemaReference reference : schema.getDefinition().getReferencesList()) {
            SchemaVersionRow needed = from.version(reference.getSubject(), reference.getVersion());
            if (isTaken(needed)) {
                throw conflict("id " + schema.getId() + " refers to version " + needed.getVersion() + " of subject '"
                        + needed.getSubject() + "', which differs in the two registries");
            }
            addVersion(needed);
        }
        rows.add(RegistryRecord.newBuilder().setSchema(schema).build());
    }

    private static HoldfastException conflict(String message) {
        return new HoldfastException(ErrorReason.SCHEMA_CONFLICT, WriteOutcome.NOT_APPLIED, message);
    }
}
