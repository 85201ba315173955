package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A shell in a folder of its own, in which {@code holdfast} is the code under test. One thread. */
final class DocumentedShell {
    private static final Pattern COMMAND = Pattern.compile(
            "(?m)^ {4,}((?:\\./)?(?:holdfast|export|mkdir|cp|rm|curl) .*)$|`(holdfast [^` ]+ [^` ]+ [^`]+)`");
    private static final Pattern EXPORT = Pattern.compile("export (\\w+)=(\\S+)");
    private static final long MINUTES_MAX = 5;

    private final Path folder;
    private final Map<String, String> environment = new HashMap<>();

    DocumentedShell(Path folder) throws IOException {
        this.folder = folder;
        Path launcher = Files.writeString(folder.resolve("holdfast"), """
            #!/bin/sh
            exec "$JAVA" -XX:TieredStopAtLevel=1 -Dlogback.configurationFile=holdfast-logback.xml -cp "$JARS" io.holdfast.cli.Main "$@"
            """);
        assertThat(launcher.toFile().setExecutable(true)).isTrue();
        environment.put(
                "JAVA", Path.of(System.getProperty("java.home"), "bin", "java").toString());
        environment.put("JARS", System.getProperty("java.class.path"));
        environment.put("PATH", folder + File.pathSeparator + System.getenv("PATH"));
        environment.put("XDG_CONFIG_HOME", folder.resolve("config").toString()); // for contexts
    }

    /** The commands of a page from a heading to the next one, including those in sentences. */
    static List<String> commands(String page, String heading) throws IOException {
        String text = Files.readString(Path.of("..", "docs", page));
        int from = text.indexOf("# " + heading + "\n");
        assertThat(from).as(heading).isNotNegative();
        int until = text.indexOf("\n#", from);
        List<String> commands = new ArrayList<>();
        COMMAND.matcher(text.substring(from, until < 0 ? text.length() : until))
                .results()
                .forEach(found -> commands.add(found.group(1) != null ? found.group(1) : found.group(2)));
        assertThat(commands).as(heading).isNotEmpty();
        return commands;
    }

    /** Returns what a line has printed. Fails unless it exits with 0. */
    String run(String line) throws IOException, InterruptedException {
        Matcher export = EXPORT.matcher(line);
        if (export.matches()) {
            environment.put(export.group(1), export.group(2));
            return "";
        }
        Path printed = folder.resolve("printed");
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", line)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(printed.toFile());
        shell.environment().putAll(environment);
        Process process = shell.start();
        process.getOutputStream().close();
        if (!process.waitFor(MINUTES_MAX, TimeUnit.MINUTES)) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().waitFor();
        }
        String output = Files.readString(printed);
        assertThat(process.exitValue()).as("%s%n%s", line, output).isZero();
        return output;
    }
}
