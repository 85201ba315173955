package io.holdfast.chaos.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.chaos.check.Checkers;
import io.holdfast.chaos.check.Verdict;
import io.holdfast.chaos.environment.Environment;
import io.holdfast.chaos.workload.AmqpWorkload;
import io.holdfast.chaos.workload.KafkaWorkload;
import io.holdfast.chaos.workload.MqttWorkload;
import io.holdfast.chaos.workload.PubSubWorkload;
import io.holdfast.chaos.workload.RoundTripWorkload;
import io.holdfast.chaos.workload.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Clients of the other protocols of a released version. They run during an upgrade, and checkers judge their histories. */
final class ProtocolClients implements AutoCloseable {
    private static final int OPERATIONS_PER_STEP = 5;

    /** Clients without a pause take all processors of a small machine, and a node then needs minutes to start. */
    private static final Duration REST = Duration.ofMillis(400);

    private final List<Workload> workloads = new ArrayList<>();

    void start(Release release, Environment environment, Path folder) throws IOException {
        List<Workload.Maker> makers = new ArrayList<>(List.of(KafkaWorkload::new, RoundTripWorkload::http));
        if (release.level() >= 2) {
            makers.addAll(List.of(
                    AmqpWorkload::new,
                    MqttWorkload::new,
                    PubSubWorkload::new,
                    RoundTripWorkload::nats,
                    RoundTripWorkload::stomp));
        }
        long seed = Seeds.first();
        for (Workload.Maker maker : makers) {
            workloads.add(maker.make(environment, folder, System.nanoTime(), seed));
        }
        workloads.forEach(workload -> workload.restAfterEachOperation(REST));
        workloads.forEach(Workload::prepare);
        workloads.forEach(Workload::start);
    }

    void awaitProgress() {
        workloads.stream()
                .collect(Collectors.toMap(workload -> workload, Workload::okCount))
                .forEach((workload, before) -> RunningCluster.await(
                        "progress of " + workload.name(),
                        RunningCluster.PATIENCE,
                        () -> workload.okCount() >= before + OPERATIONS_PER_STEP));
    }

    void finishAndCheck() throws IOException {
        workloads.forEach(Workload::endWhenEnough);
        workloads.forEach(Workload::stop);
        while (!workloads.isEmpty()) {
            Workload workload = workloads.remove(0);
            try (workload) {
                workload.readAll();
            }
            System.out.println(workload.name() + ": " + workload.okCount() + " acknowledgements");
            if (!(workload instanceof RoundTripWorkload)) {
                assertThat(Checkers.check(workload.history().file()))
                        .as(workload.name())
                        .isNotEmpty()
                        .allMatch(Verdict::isValid);
            }
        }
    }

    @Override
    public void close() throws IOException {
        for (Workload workload : workloads) {
            workload.close();
        }
    }
}
