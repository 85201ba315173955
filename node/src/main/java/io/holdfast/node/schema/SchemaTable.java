package io.holdfast.node.schema;

import com.google.common.collect.Multimap;
import com.google.common.collect.MultimapBuilder;
import com.google.protobuf.ByteString;
import io.holdfast.internal.v1.RegistryRecord;
import io.holdfast.internal.v1.SchemaRow;
import io.holdfast.internal.v1.SchemaVersionRow;
import io.holdfast.record.SchemaSubjectNames;
import io.holdfast.v1.SchemaCompatibility;
import io.holdfast.v1.SchemaMode;
import io.holdfast.v1.SchemaSettings;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The registry in memory: the last record of each key up to an offset, with indexes. Any thread. It can advance between two calls, so a
 * writer takes {@link #end} first, and appends only if the log still ends there.
 */
final class SchemaTable {
    private static final SchemaSettings DEFAULTS = SchemaSettings.newBuilder()
            .setCompatibility(SchemaCompatibility.SCHEMA_COMPATIBILITY_BACKWARD)
            .setMode(SchemaMode.SCHEMA_MODE_READWRITE)
            .build();

    private final Map<Integer, SchemaRow> schemas = new HashMap<>();
    private final NavigableMap<VersionKey, SchemaVersionRow> versions = new TreeMap<>();
    /** The permanently deleted versions of owned subjects. */
    private final NavigableMap<VersionKey, SchemaVersionRow> removedVersions = new TreeMap<>();

    /** By the id, the {@link VersionKey} or the subject of a row. */
    private final Map<Object, Long> users = new HashMap<>();

    private final Map<Long, Long> bytesByUser = new HashMap<>();
    private final Map<String, SchemaSettings> settings = new HashMap<>();
    private final Map<Long, Integer> lastIds = new HashMap<>();
    private final Map<Integer, NavigableMap<VersionKey, SchemaVersionRow>> versionsById = new HashMap<>();

    private final Multimap<ByteString, Integer> idsByNormalForm =
            MultimapBuilder.hashKeys().arrayListValues(1).build();

    private final Multimap<VersionKey, Integer> referringIds =
            MultimapBuilder.hashKeys().treeSetValues().build();
    private long end;
    private long heapBytes;
    private int highestId;

    /** Takes the records from {@link #end} or earlier until a new end. The order of different keys does not matter. */
    synchronized void advance(Collection<RegistryRecord> records, long newEnd) {
        if (newEnd <= end) {
            return;
        }
        for (RegistryRecord record : records) {
            RegistryRecord old = replaced(record);
            if (old != null) {
                count(old.getUser(), -RegistryRecords.heapBytes(old));
            }
            count(record.getUser(), RegistryRecords.heapBytes(record));
            users.compute(
                    key(record),
                    (key, before) ->
                            RegistryRecords.isRemoval(record) || record.getUser() == 0 ? null : record.getUser());
            if (record.hasSchema()) {
                put(record.getSchema());
            } else if (record.hasVersion()) {
                put(record.getVersion());
            } else if (RegistryRecords.isRemoval(record)) {
                settings.remove(record.getSettings().getSubject());
            } else {
                settings.put(
                        record.getSettings().getSubject(), record.getSettings().getSettings());
            }
        }
        end = newEnd;
    }

    private void count(long user, long bytes) {
        heapBytes += bytes;
        bytesByUser.merge(user, bytes, Long::sum);
        bytesByUser.remove(user, 0L);
    }

    private static Object key(RegistryRecord record) {
        if (record.hasSchema()) {
            return record.getSchema().getId();
        }
        return record.hasVersion()
                ? VersionKey.of(record.getVersion())
                : record.getSettings().getSubject();
    }

    private void put(SchemaRow row) {
        Integer id = row.getId();
        SchemaRow old = schemas.put(id, row);
        if (old != null) {
            idsByNormalForm.remove(old.getNormalFingerprint(), id);
            old.getDefinition().getReferencesList().forEach(to -> referringIds.remove(VersionKey.of(to), id));
        }
        if (row.hasDefinition()) {
            idsByNormalForm.put(row.getNormalFingerprint(), id);
            row.getDefinition().getReferencesList().forEach(to -> referringIds.put(VersionKey.of(to), id));
        }
        highestId = Math.max(highestId, id);
        lastIds.merge(row.getAssignedBy(), id, Math::max);
    }

    private void put(SchemaVersionRow row) {
        VersionKey key = VersionKey.of(row);
        SchemaVersionRow old = versions.remove(key);
        if (old != null) {
            withId(old.getId()).remove(key);
            versionsById.remove(old.getId(), Collections.emptyNavigableMap());
        }
        if (row.getId() != 0) {
            removedVersions.remove(key);
            versions.put(key, row);
            versionsById.computeIfAbsent(row.getId(), id -> new TreeMap<>()).put(key, row);
        } else if (!RegistryRecords.isRemoval(RegistryRecords.of(row))) {
            removedVersions.put(key, row);
        }
    }

    /** How a record would change {@link #heapBytes}. */
    synchronized long growth(RegistryRecord record) {
        RegistryRecord old = replaced(record);
        return RegistryRecords.heapBytes(record) - (old == null ? 0 : RegistryRecords.heapBytes(old));
    }

    /** A row stays in the share of the user who has added it. */
    synchronized RegistryRecord withUser(RegistryRecord record, long writer) {
        RegistryRecord old = replaced(record);
        return record.toBuilder().setUser(old == null ? writer : old.getUser()).build();
    }

    private @Nullable RegistryRecord replaced(RegistryRecord record) {
        RegistryRecord old;
        if (record.hasSchema()) {
            SchemaRow row = schemas.get(record.getSchema().getId());
            old = row == null ? null : RegistryRecords.of(row);
        } else if (record.hasVersion()) {
            VersionKey key = VersionKey.of(record.getVersion());
            SchemaVersionRow row = versions.getOrDefault(key, removedVersions.get(key));
            old = row == null ? null : RegistryRecords.of(row);
        } else {
            String subject = record.getSettings().getSubject();
            old = settings.containsKey(subject) ? RegistryRecords.of(subject, settings(subject)) : null;
        }
        return old == null
                ? null
                : old.toBuilder().setUser(users.getOrDefault(key(record), 0L)).build();
    }

    synchronized long heapBytesOf(long user) {
        return bytesByUser.getOrDefault(user, 0L);
    }

    synchronized long end() {
        return end;
    }

    synchronized long heapBytes() {
        return heapBytes;
    }

    synchronized int highestId() {
        return highestId;
    }

    /** 0 if there is none. */
    synchronized int lastIdBy(long assignedBy) {
        return lastIds.getOrDefault(assignedBy, 0);
    }

    /** Also finds what is left of a permanently deleted schema. */
    synchronized @Nullable SchemaRow findSchema(int id) {
        return schemas.get(id);
    }

    SchemaRow schema(int id) {
        SchemaRow row = findSchema(id);
        if (row == null || !row.hasDefinition()) {
            throw SchemaRefusals.noId(id);
        }
        return row;
    }

    /** The schemas that equal this one once they are normalized, by id. An import can give one schema several ids. */
    synchronized List<SchemaRow> equivalents(SchemaRow row) {
        return idsByNormalForm.get(row.getNormalFingerprint()).stream()
                .sorted()
                .map(this::schema)
                .toList();
    }

    /** The latest version is a deleted one only if all are. */
    synchronized @Nullable SchemaVersionRow findVersion(VersionKey key, boolean includeDeleted) {
        SchemaVersionRow row = key.version() == 0 ? latest(within(versions, key.subject())) : versions.get(key);
        return row != null && (includeDeleted || !row.getDeleted()) ? row : null;
    }

    synchronized SchemaVersionRow version(VersionKey key, boolean includeDeleted) {
        SchemaVersionRow row = findVersion(key, includeDeleted);
        if (row == null) {
            checkExists(key.subject(), includeDeleted);
            throw SchemaRefusals.noVersion(key);
        }
        return row;
    }

    void checkExists(String subject, boolean includeDeleted) {
        if (findVersion(VersionKey.startOf(subject), includeDeleted) == null) {
            throw SchemaRefusals.noSubject(subject);
        }
    }

    /** The latest version of a subject that has an id; a deleted one only if all such versions are. */
    synchronized @Nullable SchemaVersionRow versionWithId(String subject, int id) {
        return latest(within(withId(id), subject));
    }

    /** The newest first, with the deleted ones. */
    synchronized List<SchemaVersionRow> versions(String subject) {
        return List.copyOf(within(versions, subject).descendingMap().values());
    }

    /** Softly deleted versions count, and in an owned subject all. 0 if there is none. */
    synchronized int highestVersion(String subject) {
        return Math.max(highest(within(versions, subject)), highest(within(removedVersions, subject)));
    }

    private static int highest(NavigableMap<VersionKey, SchemaVersionRow> ofSubject) {
        return ofSubject.isEmpty() ? 0 : ofSubject.lastKey().version();
    }

    /** The versions after a key that have an id, or with 0 any id. The stream is lazy, and holds no lock between two versions. */
    Stream<SchemaVersionRow> versionsAfter(VersionKey key, int id) {
        return Stream.iterate(next(key, id), Optional::isPresent, row -> next(VersionKey.of(row.orElseThrow()), id))
                .map(Optional::orElseThrow);
    }

    private synchronized Optional<SchemaVersionRow> next(VersionKey key, int id) {
        return Optional.ofNullable((id == 0 ? versions : withId(id)).higherEntry(key))
                .map(Map.Entry::getValue);
    }

    /** The versions that refer directly to one. */
    synchronized List<SchemaVersionRow> referrers(VersionKey key) {
        return referringIds.get(key).stream()
                .flatMap(id -> withId(id).values().stream())
                .toList();
    }

    /** The empty subject stands for the registry. */
    synchronized SchemaSettings settings(String subject) {
        return settings.getOrDefault(subject, SchemaSettings.getDefaultInstance());
    }

    synchronized SchemaSettings effective(String subject) {
        return effective(subject, settings(subject));
    }

    /** What would apply to a subject with these settings of its own. */
    SchemaSettings effective(String subject, SchemaSettings own) {
        SchemaSettings.Builder inherited = (subject.isEmpty() ? DEFAULTS : effective("")).toBuilder();
        if (SchemaSubjectNames.isOwned(subject)) {
            inherited
                    .setCompatibility(SchemaCompatibility.SCHEMA_COMPATIBILITY_FULL)
                    .clearNormalize();
        }
        return inherited.mergeFrom(own).build();
    }

    private NavigableMap<VersionKey, SchemaVersionRow> withId(int id) {
        return versionsById.getOrDefault(id, Collections.emptyNavigableMap());
    }

    private static NavigableMap<VersionKey, SchemaVersionRow> within(
            NavigableMap<VersionKey, SchemaVersionRow> all, String subject) {
        return all.subMap(VersionKey.startOf(subject), false, VersionKey.endOf(subject), true);
    }

    private static @Nullable SchemaVersionRow latest(NavigableMap<VersionKey, SchemaVersionRow> ofSubject) {
        for (SchemaVersionRow row : ofSubject.descendingMap().values()) {
            if (!row.getDeleted()) {
                return row;
            }
        }
        return ofSubject.isEmpty() ? null : ofSubject.get(ofSubject.lastKey());
    }
}
