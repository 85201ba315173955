package io.holdfast.bench;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The resources that processes of this machine use: CPU time from {@code /proc/PID/stat}, bytes from {@code /proc/PID/io}. On a shared
 * machine they vary less than rates. Only for Linux; there are no costs on other systems.
 */
public final class ProcessCosts {
    private static final double TICKS_PER_SECOND = 100; // USER_HZ, which is 100 on all current platforms of Linux

    private final List<Long> servers;

    /** @param servers process ids; empty if the servers are not on this machine */
    public ProcessCosts(List<Long> servers) {
        this.servers = List.copyOf(servers);
    }

    /**
     * Resources that all processes of a kind have used so far.
     *
     * @param bytesWritten bytes given to write calls, for files and sockets
     * @param bytesToDisk bytes sent to disks, in whole pages
     */
    record Spent(double clientCpu, double serverCpu, long bytesWritten, long bytesToDisk) {}

    /**
     * Per megabyte of values.
     *
     * @param serverCpuMs over all servers; null if none was named
     * @param serverBytesWrittenPerByte files and sockets; with three replicas the floor is 5
     * @param serverBytesToDiskPerByte with three replicas the floor is 3
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record PerMegabyte(
            @Nullable Double clientCpuMs,
            @Nullable Double serverCpuMs,
            @Nullable Double serverBytesWrittenPerByte,
            @Nullable Double serverBytesToDiskPerByte) {
        static final PerMegabyte UNKNOWN = new PerMegabyte(null, null, null, null);

        List<String> lines() {
            List<String> lines = new ArrayList<>();
            if (clientCpuMs != null) {
                lines.add(String.format(
                        Locale.ROOT,
                        "CPU per MB: client %.1f ms%s",
                        clientCpuMs,
                        serverCpuMs == null ? "" : String.format(Locale.ROOT, ", servers %.1f ms", serverCpuMs)));
            }
            if (serverBytesWrittenPerByte != null && serverBytesToDiskPerByte != null) {
                lines.add(String.format(
                        Locale.ROOT,
                        "servers wrote %.2f bytes per byte to files and sockets, %.2f to disks",
                        serverBytesWrittenPerByte,
                        serverBytesToDiskPerByte));
            }
            return lines;
        }
    }

    /** Null if the system does not report it. */
    @Nullable
    Spent spent() {
        try {
            double serverCpu = 0;
            long written = 0;
            long toDisk = 0;
            for (long pid : servers) {
                serverCpu += cpuSeconds(Long.toString(pid));
                written += io(pid, "wchar:");
                toDisk += io(pid, "write_bytes:");
            }
            return new Spent(cpuSeconds("self"), serverCpu, written, toDisk);
        } catch (IOException e) {
            return null;
        }
    }

    PerMegabyte between(@Nullable Spent before, @Nullable Spent after, long bytes) {
        if (before == null || after == null || bytes == 0) {
            return PerMegabyte.UNKNOWN;
        }
        double megabytes = bytes / 1e6;
        double client = (after.clientCpu - before.clientCpu) * 1e3 / megabytes;
        if (servers.isEmpty()) {
            return new PerMegabyte(client, null, null, null);
        }
        return new PerMegabyte(
                client,
                (after.serverCpu - before.serverCpu) * 1e3 / megabytes,
                (double) (after.bytesWritten - before.bytesWritten) / bytes,
                (double) (after.bytesToDisk - before.bytesToDisk) / bytes);
    }

    /** @param pid a folder of {@code /proc}: a process id, or {@code PID/task/TID} for one thread */
    public static double cpuSeconds(String pid) throws IOException {
        String stat = Files.readString(Path.of("/proc", pid, "stat"));
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" "); // a name can have any character
        return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) / TICKS_PER_SECOND;
    }

    private static long io(long pid, String counter) throws IOException {
        for (String line : Files.readAllLines(Path.of("/proc", Long.toString(pid), "io"))) {
            if (line.startsWith(counter)) {
                return Long.parseLong(line.substring(counter.length()).trim());
            }
        }
        throw new IOException("no " + counter);
    }
}
