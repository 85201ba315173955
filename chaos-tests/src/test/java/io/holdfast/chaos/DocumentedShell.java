package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.Main;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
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
final class DocumentedShell implements AutoCloseable {
    private static final Pattern EXPORT = Pattern.compile("export (\\w+)=(\\S+)");
    private static final String ARCHIVE = "-XX:SharedArchiveFile=";
    private static final long MINUTES_MAX = 5;
    private static final long STOP_SECONDS = 5;

    private final Path folder;
    private final Map<String, String> environment = new HashMap<>();
    private final List<Job> jobs = new ArrayList<>();

    /** A line that was started, and the file with its output. */
    record Job(String line, Process process, Path output) {
        String printed() {
            try {
                return Files.readString(output);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** Fails if the job has ended. */
        void checkRuns() {
            assertThat(process.isAlive()).as(() -> line + "\n" + printed()).isTrue();
        }

        /** Lets the job clean up if it does so within seconds. */
        void kill() {
            List<ProcessHandle> children = process.descendants().toList();
            process.destroy();
            process.onExit()
                    .completeOnTimeout(process, STOP_SECONDS, TimeUnit.SECONDS)
                    .join();
            children.forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().onExit().join();
        }
    }

    DocumentedShell(Path folder) throws IOException {
        this.folder = folder;
        environment.put(
                "JAVA", Path.of(System.getProperty("java.home"), "bin", "java").toString());
        environment.put("JARS", NodeArchive.classPath());
        environment.put("PATH", folder + File.pathSeparator + System.getenv("PATH"));
        environment.put("XDG_CONFIG_HOME", folder.resolve("config").toString()); // for contexts
        install(
                "holdfast",
                archiveOptions() + " -Dlogback.configurationFile=holdfast-logback.xml -cp \"$JARS\" "
                        + Main.class.getName());
    }

    /** As the launcher does, they also name the archive of classes for the nodes that a command starts. */
    private static String archiveOptions() throws IOException {
        List<String> options = new ArrayList<>();
        for (String option : NodeArchive.options()) {
            options.add("'" + option + "'");
            if (option.startsWith(ARCHIVE)) {
                options.add("'-Dholdfast.class-archive=" + option.substring(ARCHIVE.length()) + "'");
            }
        }
        return String.join(" ", options);
    }

    /** Adds a command that runs Java with these arguments, followed by its own. */
    void install(String command, String javaArguments) throws IOException {
        Path script = Files.writeString(
                folder.resolve(command),
                "#!/bin/sh\nexec \"$JAVA\" " + String.join(" ", NodeArchive.SHORT_RUN) + " " + javaArguments
                        + " \"$@\"\n");
        assertThat(script.toFile().setExecutable(true)).isTrue();
    }

    /** Returns what a line has printed. Fails unless it exits with 0. */
    String run(String line) throws IOException, InterruptedException {
        Matcher export = EXPORT.matcher(line);
        if (export.matches()) {
            environment.put(export.group(1), export.group(2));
            return "";
        }
        Job job = start(line);
        if (!job.process.waitFor(MINUTES_MAX, TimeUnit.MINUTES)) {
            job.kill();
        }
        assertThat(job.process.exitValue()).as("%s%n%s", line, job.printed()).isZero();
        return job.printed();
    }

    /** Starts a line, and returns at once. */
    Job start(String line) throws IOException {
        Path output = folder.resolve("printed-" + jobs.size());
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", line)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        shell.environment().putAll(environment);
        Job job = new Job(line, shell.start(), output);
        jobs.add(job);
        job.process.getOutputStream().close();
        return job;
    }

    /** Kills the jobs that still run. */
    @Override
    public void close() {
        jobs.stream().filter(job -> job.process.isAlive()).forEach(Job::kill);
    }
}
