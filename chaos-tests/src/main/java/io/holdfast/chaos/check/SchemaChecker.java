package io.holdfast.chaos.check;

import io.holdfast.chaos.history.Event;
import io.holdfast.chaos.history.Event.Type;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * Checks a schema registry. A schema is {@code "FIELD:TYPE"}, and is registered once. It must not directly follow a
 * version that has the same field.
 *
 * <ul>
 *   <li>{@code register-schema}: an object with {@code subject} and {@code schema}. The result adds {@code id}.
 *   <li>{@code get-schema}: an object with an acknowledged {@code id}. The result adds {@code schema} if it was found.
 *       A read of the subject's latest version returns its {@code subject}, {@code version}, {@code id} and {@code schema}.
 *   <li>{@code list-schemas}: at the end, all versions of a node, each with those four members.
 * </ul>
 */
public final class SchemaChecker extends Checker {
    private record Version(String subject, int number) {}

    private record Registration(String subject, int id, String schema) {}

    private record Entry(Version version, int id, String schema) {}

    private final Map<Integer, String> byId = new HashMap<>();
    private final Map<Version, String> byVersion = new HashMap<>();
    private final Map<String, Entry> bySchema = new HashMap<>();
    /** Schemas that were sent, and not refused. */
    private final Set<String> possible = new HashSet<>();

    private final Set<Registration> acknowledged = new HashSet<>();
    private boolean isListed;

    @Override
    public String name() {
        return "schemas";
    }

    @Override
    public Set<String> operations() {
        return Set.of("register-schema", "get-schema", "list-schemas");
    }

    @Override
    public void accept(Event event) {
        findings.count(event);
        if (event.f().equals("register-schema")) {
            registered(event);
        } else if (event.type() == Type.OK && event.f().equals("get-schema")) {
            got(event.value());
        } else if (event.type() == Type.OK) {
            listed(event);
        }
    }

    private void registered(Event event) {
        String schema = event.value().path("schema").asString();
        switch (event.type()) {
            case INVOKE -> possible.add(schema);
            case FAIL -> possible.remove(schema);
            case OK -> acknowledged.add(observe(event.value()));
            case INFO -> {}
        }
    }

    private void got(JsonNode value) {
        if (value.has("schema")) {
            observe(value);
        } else {
            findings.add("stale-read", "a node did not find the acknowledged id " + value.path("id"));
        }
    }

    private void listed(Event event) {
        isListed = true;
        Set<Registration> missing = new HashSet<>(acknowledged);
        event.value().forEach(value -> missing.remove(observe(value)));
        missing.forEach(entry -> findings.add("lost", "node " + event.node() + " lacks " + entry));
    }

    private Registration observe(JsonNode value) {
        Version version = new Version(
                value.path("subject").asString(), value.path("version").asInt());
        Entry entry = new Entry(
                version, value.path("id").asInt(), value.path("schema").asString());
        bind(byId, entry.id(), entry.schema(), "id-reused");
        if (value.has("version")) {
            bind(byVersion, version, entry.schema(), "version-reused");
            bind(bySchema, entry.schema(), entry, "duplicate");
        }
        return new Registration(version.subject(), entry.id(), entry.schema());
    }

    private <K, V> void bind(Map<K, V> known, K key, V value, String anomaly) {
        V first = known.putIfAbsent(key, value);
        if (first != null && !first.equals(value)) {
            findings.add(anomaly, key + " is both " + first + " and " + value);
        }
    }

    @Override
    public Verdict finish() {
        if (!isListed) {
            findings.add("no-final-read", "no node has listed its schemas");
        }
        byVersion.forEach((version, schema) -> {
            if (!possible.contains(schema)) {
                findings.add("unexpected", version + " is " + schema + ", which was refused or never sent");
            }
            String before = byVersion.get(new Version(version.subject(), version.number() - 1));
            if (before != null && !before.equals(schema) && field(before).equals(field(schema))) {
                findings.add("incompatible", version + " is " + schema + ", and follows " + before);
            } else if (before == null && version.number() != 1 && isListed) {
                findings.add("gap", "no version precedes " + version);
            }
        });
        return findings.verdict(name());
    }

    private static String field(String schema) {
        return schema.split(":", 2)[0];
    }
}
