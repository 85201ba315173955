package io.holdfast.bench.peer;

import java.util.Arrays;
import java.util.List;

/** The processor time that the servers of a benchmark have used. */
final class ServerTime {
    private final List<Long> pids;

    /** @param pids process ids, with commas between them */
    ServerTime(String pids) {
        this.pids = Arrays.stream(pids.split(",")).map(Long::valueOf).toList();
    }

    long cpuMs() {
        return pids.stream()
                .mapToLong(pid -> ProcessHandle.of(pid)
                        .flatMap(process -> process.info().totalCpuDuration())
                        .orElseThrow(
                                () -> new IllegalStateException("the server with process id " + pid + " has ended"))
                        .toMillis())
                .sum();
    }
}
