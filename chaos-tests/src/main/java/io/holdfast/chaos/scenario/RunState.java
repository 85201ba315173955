package io.holdfast.chaos.scenario;

import io.holdfast.chaos.check.Checkers;
import io.holdfast.chaos.check.Verdict;
import io.holdfast.chaos.environment.Environment;
import io.holdfast.chaos.history.History;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.ObjectMapper;

/** The state of a run in {@code state.json}. With the histories, it gives a report after the process of the run was killed. */
public record RunState(
        String environment,
        List<Integer> nodes,
        double seconds,
        List<String> workloads,
        List<Run.Fault> faults,
        List<String> problems) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String FILE = "state.json";
    private static final RunState NOT_STARTED =
            new RunState("no environment", List.of(), 0, List.of(), List.of(), List.of());

    static RunState starting(Environment environment) {
        return new RunState(environment.kind(), environment.nodes(), 0, List.of(), List.of(), List.of());
    }

    void save(Path folder) throws IOException {
        Path next = Files.write(folder.resolve(FILE + ".new"), JSON.writeValueAsBytes(this));
        Files.move(next, folder.resolve(FILE), StandardCopyOption.ATOMIC_MOVE);
    }

    /** The outcome of a run whose process has ended without one. It never passes. */
    public static Outcome unfinished(Scenario scenario, long seed, Path folder, String reason) throws IOException {
        Path file = folder.resolve(FILE);
        RunState state = Files.exists(file) ? JSON.readValue(file.toFile(), RunState.class) : NOT_STARTED;
        List<String> problems = new ArrayList<>(List.of("no result: " + reason + " before the final checks"));
        problems.addAll(state.problems);
        Map<String, List<Verdict>> verdicts = new LinkedHashMap<>();
        for (String workload : state.workloads) {
            Path history = folder.resolve(workload + ".jsonl");
            try {
                History.dropIncompleteLine(history);
                verdicts.put(workload, Checkers.checkSoFar(history));
            } catch (IOException | RuntimeException e) { // it can be the reason why the run has ended
                problems.add("cannot check " + workload + ": " + e);
            }
        }
        return new Outcome(
                scenario,
                seed,
                state.environment,
                folder,
                state.seconds,
                problems,
                verdicts,
                Map.of(),
                state.faults,
                state.nodes,
                0);
    }
}
