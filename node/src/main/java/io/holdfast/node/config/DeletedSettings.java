package io.holdfast.node.config;

import java.util.Locale;
import java.util.Map;

/** The settings that only earlier versions have, and what their users must know. */
final class DeletedSettings {
    /** The sample file of version 0.4 has all of them, so one message must be enough to correct it. */
    private static final String ALL =
            "This version has neither raft.journal nor the section legacy, and takes cluster.form-after only from --set";

    private static final Map<String, String> BEHAVIOUR = Map.of(
            "raft.journal", "each partition keeps its Raft log in the journal",
            "legacy", "the section is empty",
            "legacy.cut-delays", "a record is refused if a bound queue would delay it for more than 365 days",
            "legacy.evict-persistent", "the publishers of persistent messages wait for a slow subscriber",
            "legacy.oversized-placeholders", "a reader stops at a record that is too large for its client",
            "legacy.rocketmq-lookups-create", "the first send creates a topic, and a lookup does not");

    private DeletedSettings() {}

    /**
     * @param name a key, or the name of an environment variable
     * @throws ConfigException if it names a deleted setting
     */
    static void check(String name, String where) {
        BEHAVIOUR.forEach((key, behaviour) -> {
            if (name.equals(key) || name.equals(variable(key))) {
                throw new ConfigException("remove " + name + " from " + where + ": " + behaviour + ". " + ALL
                        + " (docs/operate/changes.md)");
            }
        });
    }

    private static String variable(String key) {
        return ConfigSource.ENVIRONMENT_PREFIX + key.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_");
    }
}
