package io.holdfast.node.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Collects the settings from the defaults, the file, the environment and the flags; later sources override earlier ones. Refuses unknown
 * keys.
 */
public final class ConfigSource {
    static final String ENVIRONMENT_PREFIX = "HOLDFAST_";

    /** The flag for a node whose caller knows that no cluster exists yet. */
    public static final String NEW_CLUSTER = Setting.CLUSTER_FORM_AFTER.key() + "=0s";

    private ConfigSource() {}

    /**
     * @param file YAML; null if there is none
     * @param flags each in the form {@code key=value}
     */
    public static NodeConfig load(@Nullable Path file, Map<String, String> environment, List<String> flags) {
        Map<Setting, String> values = Setting.defaults();
        IssuerSettings issuers = new IssuerSettings();
        if (file != null) {
            SettingsFile.read(file).forEach((key, value) -> put(values, issuers, key, value, file.toString()));
        }
        checkNoPermissionToForm(values, Setting.CLUSTER_FORM_AFTER.key() + " from " + file);
        addEnvironment(values, issuers, environment);
        checkNoPermissionToForm(values, Setting.CLUSTER_FORM_AFTER.environmentName() + " from the environment");
        for (String flag : flags) {
            int equals = flag.indexOf('=');
            if (equals < 1) {
                throw new ConfigException("use --set key=value, not --set " + flag);
            }
            put(values, issuers, flag.substring(0, equals), flag.substring(equals + 1), "--set");
        }
        return NodeConfig.of(values, issuers);
    }

    /** A file or a variable stays for all later starts, and would let a node that misses its data form a second cluster. */
    private static void checkNoPermissionToForm(Map<Setting, String> values, String what) {
        if (!new SettingValues(values).text(Setting.CLUSTER_FORM_AFTER).isEmpty()) {
            throw new ConfigException("remove " + what + ": only --set can give it, for one start."
                    + " To form a new cluster, run 'holdfast cluster init' once");
        }
    }

    /**
     * For a node in a test or for development. It ignores the environment, which may describe another node, except for the engine of
     * partitions. So one variable runs all tests on either engine. Without data, the node forms a cluster at once.
     *
     * @param flags each in the form {@code key=value}
     */
    public static NodeConfig loadForDevelopment(Map<String, String> environment, List<String> flags) {
        String name = Setting.PARTITIONS_ENGINE.environmentName();
        String engine = environment.get(name);
        List<String> all = new ArrayList<>(List.of(NEW_CLUSTER));
        all.addAll(flags);
        return load(null, engine == null ? Map.of() : Map.of(name, engine), all);
    }

    /** The names of all settings as environment variables. */
    public static Set<String> environmentNames() {
        return Arrays.stream(Setting.values()).map(Setting::environmentName).collect(Collectors.toSet());
    }

    private static void addEnvironment(
            Map<Setting, String> values, IssuerSettings issuers, Map<String, String> environment) {
        environment.forEach((name, value) -> {
            if (!name.startsWith(ENVIRONMENT_PREFIX) || OtherVariables.include(name, value)) {
                return;
            }
            for (Setting setting : Setting.values()) {
                if (setting.environmentName().equals(name)) {
                    values.put(setting, value);
                    return;
                }
            }
            if (!issuers.putVariable(name, value)) {
                DeletedSettings.check(name, "the environment");
                throw new ConfigException(
                        "unknown setting " + name + " in the environment: correct its name, or unset it");
            }
        });
    }

    private static void put(
            Map<Setting, String> values, IssuerSettings issuers, String key, String value, String where) {
        Setting setting = Setting.ofKey(key);
        if (setting != null) {
            values.put(setting, value);
        } else if (!issuers.put(key, value)) {
            DeletedSettings.check(key, where);
            throw new ConfigException("unknown setting '" + key + "' in " + where + closest(key));
        }
    }

    private static String closest(String key) {
        String last = key.substring(key.lastIndexOf('.') + 1);
        for (Setting setting : Setting.values()) {
            if (setting.key().endsWith("." + last)
                    || setting.key()
                            .replace("-", "")
                            .equals(key.replace("-", "").replace("_", ""))) {
                return "; did you mean '" + setting.key() + "'?";
            }
        }
        return "";
    }
}
