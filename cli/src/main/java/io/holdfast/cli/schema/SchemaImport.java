package io.holdfast.cli.schema;

import io.holdfast.cli.Output;
import io.holdfast.cli.Progress;
import io.holdfast.cli.copy.Parallel;
import io.holdfast.cli.schema.ForeignRegistry.Subject;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.SchemaAdmin;
import io.holdfast.client.SchemaMode;
import io.holdfast.client.SchemaReference;
import io.holdfast.client.SchemaSettings;
import io.holdfast.client.SchemaVersion;
import io.holdfast.client.WriteOutcome;
import io.holdfast.node.schema.format.SchemaLimits;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Copies a foreign registry. Only the subjects that get versions are in the mode IMPORT, and only meanwhile. It keeps no state, so it can
 * end anywhere: the next run finds that mode, and clears it. For one thread.
 */
final class SchemaImport {
    private final SchemaAdmin target;
    private final Progress progress = new Progress();
    private final Map<String, Subject> subjects = new ConcurrentSkipListMap<>();
    private final Map<Key, SchemaVersion> versions = new HashMap<>();
    private final Map<Key, SchemaVersion> present = new HashMap<>();
    /** Whether the target has the version now. */
    private final Map<Key, Boolean> copied = new HashMap<>();
    /** A version comes before those that it refers to. */
    private final Deque<Key> deletions = new ArrayDeque<>();
    /** The subjects in the mode IMPORT, with their earlier settings. */
    private final Map<String, SchemaSettings> opened = new HashMap<>();

    private int added;
    private int refused;

    private record Key(String subject, int version) {
        static Key of(SchemaVersion one) {
            return new Key(one.subject(), one.version());
        }

        @Override
        public String toString() {
            return "version " + version + " of subject '" + subject + "'";
        }
    }

    SchemaImport(HoldfastClient client) {
        target = client.schemas();
    }

    /** Returns whether nothing was refused. */
    boolean run(ForeignRegistry source, List<String> exceptions) throws IOException {
        Set<String> names = source.subjects();
        exceptions.forEach(names::remove);
        Subject registry = source.registry();
        if (!registry.obstacle().isEmpty()) {
            throw new IOException("cannot import the registry: " + registry.obstacle());
        }
        try {
            read(source, names);
            subjects.values().forEach(this::copy);
            deletions.forEach(this::delete);
            attempt("the settings of the registry", () -> copySettings(registry));
        } finally {
            progress.clear();
            restoreModes();
        }
        Output.line("imported " + added + " new versions of " + subjects.size() + " subjects; " + refused + " refused");
        return refused == 0;
    }

    private void read(ForeignRegistry source, Set<String> names) throws IOException {
        Parallel.run(names.stream()
                .<Parallel.Task>map(name -> () -> {
                    subjects.put(name, source.subject(name));
                    progress.show("reading: " + subjects.size() + " of " + names.size() + " subjects");
                })
                .toList());
        subjects.values().forEach(subject -> subject.versions().forEach(one -> versions.put(Key.of(one), one)));
        target.subjects(true).stream()
                .map(SchemaVersion::subject)
                .filter(names::contains)
                .forEach(name -> target.versions(name, true).forEach(one -> present.put(Key.of(one), one)));
    }

    private void copy(Subject subject) {
        String what = "subject '" + subject.name() + "'";
        if (!subject.obstacle().isEmpty()) {
            refuse(what, subject.obstacle());
            return;
        }
        if (subject.hasMetadata()) {
            progress.done("left out the metadata of " + what);
        }
        attempt(what, () -> {
            if (target.settings(subject.name()).mode() == SchemaMode.IMPORT) {
                open(subject.name());
            }
            subject.versions().forEach(one -> copyOnce(Key.of(one), 0));
            copySettings(subject); // last, because 'normalize' would change the schemas
        });
        restoreModes();
    }

    private boolean copyOnce(Key key, int depth) {
        SchemaVersion version = versions.get(key);
        if (version != null && depth <= SchemaLimits.REFERENCES_MAX && copied.putIfAbsent(key, false) == null) {
            attempt(key + " with id " + version.id(), () -> copyVersion(version, depth));
            progress.show("importing: " + copied.size() + " of " + versions.size() + " versions");
        }
        return copied.getOrDefault(key, false);
    }

    private void copyVersion(SchemaVersion version, int depth) {
        for (SchemaReference reference : version.definition().references()) {
            Key needed = new Key(reference.subject(), reference.version());
            if (!copyOnce(needed, depth + 1)) { // the target can have another schema under that number
                throw conflict("it refers to " + needed + ", which is not imported");
            }
        }
        Key key = Key.of(version);
        SchemaVersion known = present.get(key);
        if (known == null) {
            open(key.subject);
        }
        try {
            target.importVersion(key.subject, version.definition(), version.id(), key.version);
        } catch (HoldfastException e) {
            throw known != null && e.reason() == ErrorReason.SCHEMA_CONFLICT
                    ? conflict("the cluster has that version with "
                            + (known.id() == version.id() ? "another schema" : "id " + known.id()))
                    : e;
        }
        added += known == null ? 1 : 0;
        copied.put(key, true);
        if (version.isDeleted() && (known == null || !known.isDeleted())) {
            deletions.push(key);
        }
    }

    private void delete(Key key) {
        attempt("the deletion of " + key, () -> {
            open(key.subject);
            target.deleteVersion(key.subject, key.version, false);
        });
    }

    private void copySettings(Subject subject) {
        SchemaSettings wanted = subject.settings();
        SchemaSettings own = target.settings(subject.name());
        if ((wanted.compatibility() != null && wanted.compatibility() != own.compatibility())
                || (wanted.normalize() != null && !Objects.equals(wanted.normalize(), own.normalize()))) {
            target.updateSettings(subject.name(), wanted);
        }
    }

    private void open(String subject) {
        if (!opened.containsKey(subject)) {
            SchemaSettings before = target.settings(subject);
            if (before.mode() == SchemaMode.READONLY) { // an interruption would lose that mode
                throw conflict("the subject is in the mode READONLY");
            }
            target.updateSettings(subject, SchemaSettings.of(SchemaMode.IMPORT), true);
            opened.put(subject, before);
        }
    }

    private void restoreModes() {
        opened.forEach((subject, before) -> {
            if (before.mode() == SchemaMode.READWRITE) {
                target.updateSettings(subject, SchemaSettings.of(SchemaMode.READWRITE));
            } else {
                target.clearMode(subject);
            }
        });
        opened.clear();
    }

    private void attempt(String what, Runnable step) {
        try {
            step.run();
        } catch (HoldfastException e) {
            if (e.reason() != ErrorReason.SCHEMA_CONFLICT && e.reason() != ErrorReason.INVALID_REQUEST) {
                throw e;
            }
            refuse(what, String.valueOf(e.getMessage()));
        }
    }

    private void refuse(String what, String why) {
        refused++;
        progress.done("refused " + what + ": " + why);
    }

    private static HoldfastException conflict(String message) {
        return new HoldfastException(ErrorReason.SCHEMA_CONFLICT, WriteOutcome.NOT_APPLIED, message);
    }
}
