package io.holdfast.chaos.history;

import io.holdfast.chaos.history.Event.Type;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.ObjectMapper;

/**
 * Writes a history. An invocation is written before its request is sent, and a completion after its response has arrived. So the order of
 * the lines is possible in real time. Thread-safe.
 */
public final class History implements AutoCloseable {
    private static final ObjectMapper JSON =
            new ObjectMapper(JsonFactory.builder().rootValueSeparator("").build());

    private final Path file;
    private final BufferedWriter out;
    private final JsonGenerator json;
    private final long began;
    private final Set<Long> waiting = new HashSet<>();
    /** Processes whose operation began before the rollback, and has not ended. */
    private final Set<Long> waitingAtRollback = new HashSet<>();

    private boolean expectsRollback;
    private long nextIndex;
    private long nextProcess;
    private boolean closed;

    /**
     * Creates the file.
     *
     * @param beganNanos {@link System#nanoTime} of time 0
     */
    public History(Path file, long beganNanos) throws IOException {
        this.file = file;
        this.began = beganNanos;
        out = Files.newBufferedWriter(file);
        json = JSON.createGenerator(out);
    }

    /** Removes the incomplete last line that a killed writer has left. */
    public static void dropIncompleteLine(Path file) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            long length = bytes.length();
            while (length > 0) {
                bytes.seek(length - 1);
                if (bytes.read() == '\n') {
                    break;
                }
                length--;
            }
            bytes.setLength(length);
        }
    }

    public Path file() {
        return file;
    }

    /** The number of lines so far. */
    public synchronized long length() {
        return nextIndex;
    }

    /** A new process number. */
    public synchronized long newProcess() {
        return nextProcess++;
    }

    /** Records an operation before its request is sent. */
    public void invoke(long process, String f, @Nullable Object value) {
        write(Type.INVOKE, process, f, value, Map.of());
    }

    /** The same with further fields. */
    public void invoke(long process, String f, @Nullable Object value, Map<String, ?> more) {
        write(Type.INVOKE, process, f, value, more);
    }

    /**
     * Records the end of an operation. After {@link Type#INFO} the process must not be used again.
     *
     * @return whether its effect must last, because it is not at risk
     */
    public synchronized boolean complete(long process, Type type, String f, @Nullable Object value) {
        boolean lasts = !isAtRisk(process);
        write(type, process, f, value, Map.of());
        return lasts;
    }

    /** The same with further fields, such as {@code node} or {@code final}. */
    public void complete(long process, Type type, String f, @Nullable Object value, Map<String, ?> more) {
        write(type, process, f, value, more);
    }

    /** Records what a client has seen, as a successful operation of a new process. */
    public void observe(String f, Object value) {
        long process = newProcess();
        invoke(process, f, null);
        complete(process, Type.OK, f, value);
    }

    /** Records a fault. */
    public void fault(String f, @Nullable Object value) {
        write(Type.INFO, Event.NEMESIS, f, value, Map.of());
    }

    /** Operations are at risk if they end after this call, and begin before {@link #rollBack}. */
    public synchronized void expectRollback() {
        expectsRollback = true;
    }

    /** Call it when the lost state gives no more answers, and the earlier state gives none yet. */
    public synchronized void rollBack(Rollback rollback) {
        if (expectsRollback) {
            waitingAtRollback.addAll(waiting);
        }
        expectsRollback = false;
        fault(Rollback.FAULT, rollback);
    }

    /** Whether the operation of a process is at risk if it ends now. */
    public synchronized boolean isAtRisk(long process) {
        return expectsRollback || waitingAtRollback.contains(process);
    }

    private synchronized void write(Type type, long process, String f, @Nullable Object value, Map<String, ?> more) {
        if (closed) {
            return; // a client that comes back after the end: nobody asks any more
        }
        try {
            json.writeStartObject();
            json.writeNumberProperty("index", nextIndex++);
            json.writeStringProperty("type", type.text());
            if (process == Event.NEMESIS) {
                json.writeStringProperty("process", "nemesis");
            } else {
                json.writeNumberProperty("process", process);
            }
            json.writeStringProperty("f", f);
            json.writePOJOProperty("value", value);
            json.writeNumberProperty("time", System.nanoTime() - began);
            for (Map.Entry<String, ?> one : more.entrySet()) {
                json.writePOJOProperty(one.getKey(), one.getValue());
            }
            if (type == Type.INVOKE) {
                waiting.add(process);
            } else if (waiting.remove(process) && isAtRisk(process)) {
                waitingAtRollback.remove(process);
                json.writeBooleanProperty("at-risk", true);
            }
            json.writeEndObject();
            json.writeRaw('\n');
        } catch (JacksonIOException e) {
            throw new UncheckedIOException("history " + file, e.getCause());
        }
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        json.close();
        out.close();
    }
}
