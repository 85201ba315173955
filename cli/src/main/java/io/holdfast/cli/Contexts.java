package io.holdfast.cli;

import io.holdfast.text.TextFile;
import java.io.IOException;
import java.io.StringReader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Clusters that the user connects to, by name. Kept in {@code ~/.config/holdfast/contexts.properties}, or in the folder that {@code
 * XDG_CONFIG_HOME} names. The file has no secrets.
 */
final class Contexts {
    private static final String CURRENT = "current";
    private static final String ADDRESS = ".address";
    private static final String CERTIFICATES = ".certificates";
    private static final String USER = ".user";
    private static final int MEBIBYTES_MAX = 1;

    private final Path file;
    private final Properties entries = new Properties();

    /**
     * Where a cluster is, and how to connect to it.
     *
     * @param certificates empty for a cluster that is not secured
     * @param user empty for the user of the certificate
     */
    record Context(String address, String certificates, String user) {
        static final Context NONE = new Context("", "", "");
    }

    private Contexts(Path file) throws IOException {
        this.file = file;
        if (Files.exists(file)) {
            try {
                entries.load(new StringReader(TextFile.read(file, MEBIBYTES_MAX)));
            } catch (IllegalArgumentException e) {
                throw new IOException("write each backslash in " + file + " twice: " + e.getMessage(), e);
            }
            entries.replaceAll((key, value) -> value.toString().stripTrailing());
        }
    }

    static Contexts load() throws IOException {
        String folder = System.getenv("XDG_CONFIG_HOME");
        Path home = folder == null || folder.isBlank()
                ? Path.of(System.getProperty("user.home"), ".config")
                : Path.of(folder);
        return load(home.resolve("holdfast").resolve("contexts.properties"));
    }

    static Contexts load(Path file) throws IOException {
        return new Contexts(file);
    }

    /** Name of the context that commands use by default; null if there is none. */
    @Nullable
    String current() {
        return entries.getProperty(CURRENT);
    }

    /** @throws IllegalArgumentException if there is no context of this name */
    Context get(String name) {
        if (!entries.containsKey(name + ADDRESS)) {
            throw new IllegalArgumentException("there is no context '" + name + "': see holdfast context list");
        }
        return new Context(
                entries.getProperty(name + ADDRESS),
                entries.getProperty(name + CERTIFICATES, ""),
                entries.getProperty(name + USER, ""));
    }

    Map<String, Context> all() {
        Map<String, Context> all = new TreeMap<>();
        for (String key : entries.stringPropertyNames()) {
            if (key.endsWith(ADDRESS)) {
                String name = key.substring(0, key.length() - ADDRESS.length());
                all.put(name, get(name));
            }
        }
        return all;
    }

    void put(String name, Context context) {
        entries.setProperty(name + ADDRESS, context.address());
        entries.setProperty(name + CERTIFICATES, context.certificates());
        entries.setProperty(name + USER, context.user());
        entries.putIfAbsent(CURRENT, name);
    }

    /** @throws IllegalArgumentException if there is no context of this name */
    void use(String name) {
        get(name);
        entries.setProperty(CURRENT, name);
    }

    /** @throws IllegalArgumentException if there is no context of this name */
    void remove(String name) {
        get(name);
        entries.remove(name + ADDRESS);
        entries.remove(name + CERTIFICATES);
        entries.remove(name + USER);
        entries.remove(CURRENT, name);
    }

    /** Replaces the file atomically, so that another command never reads a part of it. */
    void save() throws IOException {
        Files.createDirectories(file.toAbsolutePath().getParent());
        Path next = file.resolveSibling(file.getFileName() + ".new");
        try (Writer out = Files.newBufferedWriter(next)) {
            entries.store(out, "holdfast context --help");
        }
        Files.move(next, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
    }
}
