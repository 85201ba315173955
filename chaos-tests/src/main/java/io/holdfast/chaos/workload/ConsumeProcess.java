package io.holdfast.chaos.workload;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.chaos.NodeArchive;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** A process of {@code holdfast consume}, and the lines that it printed. One thread. */
final class ConsumeProcess implements AutoCloseable {
    private static final long LOOK_MS = 20;
    private static final long STATE_MS_MAX = 30_000;

    private final Process process;
    private final Path file;

    private ConsumeProcess(Process process, Path file) {
        this.process = process;
        this.file = file;
    }

    /**
     * Starts a process that prints to a file.
     *
     * @param file a new file, to which only the process writes
     */
    static ConsumeProcess toFile(Path file, List<String> arguments) throws IOException {
        return new ConsumeProcess(
                builder(file, arguments).redirectOutput(file.toFile()).start(), file);
    }

    /**
     * Starts a process that prints to a pipe.
     *
     * @param file a new file. It gets the bytes that are read from the pipe
     */
    static ConsumeProcess toPipe(Path file, List<String> arguments) throws IOException {
        return new ConsumeProcess(builder(file, arguments).start(), file);
    }

    private static ProcessBuilder builder(Path file, List<String> arguments) {
        List<String> command = new ArrayList<>(NodeArchive.holdfast());
        command.add("consume");
        command.addAll(arguments);
        return new ProcessBuilder(command)
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectError(Path.of(file + ".errors").toFile());
    }

    /** Waits until the process has printed something, has ended, or the time is over. */
    void awaitOutput(BooleanSupplier isOver) throws IOException {
        while (Files.size(file) == 0 && process.isAlive() && !isOver.getAsBoolean()) {
            Workload.pause(LOOK_MS);
        }
    }

    /** Waits until the process has ended, or the time is over. */
    void awaitEnd(BooleanSupplier isOver) {
        while (process.isAlive() && !isOver.getAsBoolean()) {
            Workload.pause(LOOK_MS);
        }
    }

    /** The same with a fixed time. */
    void awaitEnd(long msMax) {
        try {
            process.waitFor(msMax, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    /** Closes the pipe before the process has printed anything. */
    void readNothing() throws IOException {
        process.getInputStream().close();
        Files.createFile(file);
    }

    /**
     * Reads this many bytes from the pipe, or fewer if the process ends or the time is over. Then closes the pipe. Before that, it suspends
     * the process and empties the pipe.
     */
    void readSome(int bytes, BooleanSupplier isOver) throws IOException {
        ByteArrayOutputStream read = new ByteArrayOutputStream();
        InputStream pipe = process.getInputStream();
        while (read.size() < bytes && process.isAlive() && !isOver.getAsBoolean()) {
            read.write(pipe.readNBytes(pipe.available()));
            Workload.pause(LOOK_MS);
        }
        boolean stopped = process.isAlive() && signal("STOP") && awaitStopped();
        read.write(stopped ? pipe.readNBytes(pipe.available()) : pipe.readAllBytes());
        pipe.close();
        signal("CONT");
        Files.write(file, read.toByteArray());
    }

    private boolean signal(String name) throws IOException {
        try {
            return new ProcessBuilder("kill", "-" + name, Long.toString(process.pid()))
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == 0;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    /** False if the process has ended. */
    private boolean awaitStopped() throws IOException {
        Path stat = Path.of("/proc", Long.toString(process.pid()), "stat");
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(STATE_MS_MAX);
        while (process.isAlive()) {
            String line = Files.readString(stat);
            if (line.substring(line.lastIndexOf(')') + 2).startsWith("T")) {
                return true;
            }
            if (System.nanoTime() > deadline) {
                throw new IOException("process " + process.pid() + " does not stop: " + line);
            }
        }
        return false;
    }

    /** The numbers of all complete lines. */
    List<Long> printed() throws IOException {
        String text = Files.readString(file, UTF_8);
        return text.substring(0, text.lastIndexOf('\n') + 1)
                .lines()
                .map(Long::parseLong)
                .toList();
    }

    /** Kills the process. */
    @Override
    public void close() {
        process.destroyForcibly();
        awaitEnd(STATE_MS_MAX);
    }
}
