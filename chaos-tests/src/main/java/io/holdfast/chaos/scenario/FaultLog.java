package io.holdfast.chaos.scenario;

import io.holdfast.chaos.environment.Environment;
import io.holdfast.chaos.workload.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** The faults of a run, for the terminal, the report and the histories. One thread records them, and any thread can read. */
final class FaultLog {
    private final List<Workload> workloads;
    private final long beganNanos;
    private final List<Run.Fault> over = new CopyOnWriteArrayList<>();
    private final Map<String, Run.Fault> open = new ConcurrentHashMap<>();
    private final Consumer<String> terminal;

    FaultLog(List<Workload> workloads, long beganNanos, Consumer<String> terminal) {
        this.workloads = workloads;
        this.beganNanos = beganNanos;
        this.terminal = terminal;
    }

    /** Records the start of a fault that lasts. */
    void begin(int node, String what, String f) {
        open.put(node + what, new Run.Fault(node, what, now(), now()));
        tell(f, node);
        terminal.accept("fault: " + subject(node, what) + " (" + f + ")");
    }

    /** Records the end of a fault, if one with this name has started. */
    void end(int node, String what, String f) {
        Run.Fault fault = open.remove(node + what);
        if (fault != null) {
            over.add(new Run.Fault(node, what, fault.fromNanos(), now()));
            tell(f, node);
            terminal.accept("ended: " + subject(node, what));
        }
    }

    /** Records a fault without a duration. */
    void note(int node, String what, Object value) {
        over.add(new Run.Fault(node, what + " " + value, now(), now()));
        tell(what, List.of(node, value));
        terminal.accept("event: " + (node == 0 ? what : subject(node, what)) + " " + value);
    }

    private static String subject(int node, String what) {
        return (node == Environment.CLIENTS ? "clients " : "node " + node + " ") + what;
    }

    private void tell(String f, Object value) {
        workloads.forEach(workload -> workload.history().fault(f, value));
    }

    private long now() {
        return System.nanoTime() - beganNanos;
    }

    /** All faults so far. Those that have not ended last until now. */
    List<Run.Fault> all() {
        List<Run.Fault> all = new ArrayList<>(over);
        open.values().forEach(fault -> all.add(new Run.Fault(fault.node(), fault.what(), fault.fromNanos(), now())));
        return all;
    }
}
