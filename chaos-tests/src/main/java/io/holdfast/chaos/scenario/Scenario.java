package io.holdfast.chaos.scenario;

import io.holdfast.chaos.environment.Ability;
import io.holdfast.chaos.workload.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A sequence of faults while the workloads run. After it, the run removes all faults and reads all records.
 *
 * @param name short name, for the command line
 * @param about one sentence: the faults, and what they test
 * @param needs kinds of faults that the environment must support
 * @param isSmoke whether CI runs it
 * @param isSecured whether the cluster encrypts connections and checks users
 * @param nodes number of initial nodes. If they are fewer than three, others join them before the workloads begin
 * @param smallDiskMebibytes size of a separate disk for each node; 0: nodes use folders
 * @param yaml further lines of the nodes' configuration
 * @param more workloads in addition to those of every scenario
 */
public record Scenario(
        String name,
        String about,
        Set<Ability> needs,
        boolean isSmoke,
        boolean isSecured,
        int nodes,
        int smallDiskMebibytes,
        List<String> yaml,
        Workloads more,
        Faults faults) {
    /** Few entries between checkpoints, so that checkpoints, purges, rewrites and copies happen all the time. */
    static final List<String> SMALL_LOGS = List.of(
            "partitions.journal-size: 1MiB",
            "raft:",
            "  checkpoint-entries: 200",
            "  log-segment-size: 16KiB",
            "  log-entries-kept: 50",
            "storage:",
            "  segment-size: 64KiB",
            "  compaction-lag: 3s");

    static final int NODES = 3;

    /** The script of a scenario. It ends when {@link Run#goesOn} returns false. */
    @FunctionalInterface
    public interface Faults {
        void inject(Run run) throws Exception;
    }

    static Scenario of(String name, String about, Faults faults, Ability... needs) {
        return new Scenario(name, about, Set.of(needs), false, false, NODES, 0, SMALL_LOGS, Workloads.USUAL, faults);
    }

    /** Then the load is moderate, because a backlog would look like a leak, and the nodes have the JVM options of production. */
    public boolean measuresUsage() {
        return needs.contains(Ability.USAGE);
    }

    Scenario smoke() {
        return new Scenario(name, about, needs, true, isSecured, nodes, smallDiskMebibytes, yaml, more, faults);
    }

    Scenario secured() {
        return new Scenario(name, about, needs, isSmoke, true, nodes, smallDiskMebibytes, yaml, more, faults);
    }

    /** The cluster begins with one node, whose settings name no other. */
    Scenario grown() {
        return new Scenario(name, about, needs, isSmoke, isSecured, 1, smallDiskMebibytes, yaml, more, faults);
    }

    Scenario withNodes(int count) {
        return new Scenario(name, about, needs, isSmoke, isSecured, count, smallDiskMebibytes, yaml, more, faults);
    }

    Scenario with(Workload.Maker... workloads) {
        return with(new Workloads(List.of(workloads), more.protocols(), more.hasRollback()));
    }

    private Scenario with(Workloads workloads) {
        return new Scenario(name, about, needs, isSmoke, isSecured, nodes, smallDiskMebibytes, yaml, workloads, faults);
    }

    /** Adds workloads that a short run leaves out. */
    Scenario withProtocols(Workload.Maker... workloads) {
        return with(new Workloads(more.own(), List.of(workloads), more.hasRollback()));
    }

    /** The script restores a backup, or recovers from a lost majority. */
    Scenario withRollback() {
        return with(new Workloads(more.own(), more.protocols(), true));
    }

    /** @param lines for the nodes' configuration, in place of {@link #SMALL_LOGS} */
    Scenario configured(List<String> lines) {
        return new Scenario(name, about, needs, isSmoke, isSecured, nodes, smallDiskMebibytes, lines, more, faults);
    }

    /** @param storage a further line for the storage section of the nodes' configuration */
    Scenario withSmallDisks(int mebibytes, String storage) {
        List<String> lines = new ArrayList<>(yaml);
        lines.add(storage); // the section is the last one
        return new Scenario(name, about, needs, isSmoke, isSecured, nodes, mebibytes, List.copyOf(lines), more, faults);
    }
}
