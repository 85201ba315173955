package io.holdfast.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.Resources;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Chooses the groups of {@code jvm.options} for a local node, as the launcher script does for {@code dev}. */
public final class JvmOptions {
    private static final List<String> LINES = read();
    private static final Path HUGE_PAGES = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");

    /** Without these, each process that uses the libraries of Holdfast prints warnings of the JVM. */
    public static final List<String> ACCESS =
            Runtime.version().feature() >= 26 ? groups("access", "access-from-java-26") : groups("access");

    static final List<String> QUICK_COMPILER_ONLY = groups("quick-compiler");

    private JvmOptions() {}

    /** @param more further options. If they read or write an archive of classes, the launcher's archive is not used */
    static List<String> forNode(List<String> more) {
        List<String> options = new ArrayList<>(ACCESS);
        options.addAll(groups("log", "long-run", "node", "local-node"));
        if (haveHugePages()) {
            options.addAll(groups("huge-pages"));
        }
        String archive = System.getProperty("holdfast.class-archive", ""); // set by the launcher
        if (!archive.isEmpty()
                && more.stream()
                        .noneMatch(option -> option.matches("-XX:(SharedArchiveFile|ArchiveClassesAtExit)=.*"))) {
            options.addAll(forArchive(archive));
        }
        options.addAll(more);
        return options;
    }

    /** The options with which a JVM reads an archive of classes. */
    public static List<String> forArchive(String file) {
        List<String> options = new ArrayList<>(groups("archive"));
        options.add((file.endsWith(".aot") ? "-XX:AOTCache=" : "-XX:SharedArchiveFile=") + file);
        return options;
    }

    private static List<String> groups(String... names) {
        List<String> options = new ArrayList<>();
        for (String name : names) {
            LINES.subList(LINES.indexOf("[" + name + "]"), LINES.size()).stream()
                    .takeWhile(line -> !line.isEmpty())
                    .filter(line -> line.startsWith("-"))
                    .forEach(options::add);
        }
        return List.copyOf(options);
    }

    private static List<String> read() {
        try {
            return Resources.readLines(Resources.getResource(JvmOptions.class, "/jvm.options"), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean haveHugePages() {
        try {
            return Files.readString(HUGE_PAGES).contains("[madvise]");
        } catch (IOException e) {
            return false; // not Linux, or without them
        }
    }
}
