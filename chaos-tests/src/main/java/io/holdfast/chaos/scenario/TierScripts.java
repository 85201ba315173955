package io.holdfast.chaos.scenario;

import com.google.common.collect.ImmutableList;
import io.holdfast.chaos.environment.FaultyBucket.Fault;
import io.holdfast.chaos.workload.LogShape;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ReplicaDescription;
import io.holdfast.client.ReplicaTier;
import io.holdfast.client.TopicConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Scripts in which records move to the tier while nodes and the store fail. */
final class TierScripts {
    static final List<String> SMALL_OBJECTS = ImmutableList.<String>builder()
            .addAll(Scenario.SMALL_LOGS)
            .add("  tier-object-size: 32KiB", "  tier-delete-after: 2s")
            .build();

    private static final String TOPIC = LogShape.TIERED.topic();
    private static final String SLOW_TOPIC = "tiered-slowly";
    /** For the limit of a stalled call, and the pause after it. */
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private static final Set<Fault> FAULTS =
            EnumSet.complementOf(EnumSet.of(Fault.NONE, Fault.HIDDEN_ABSENCE, Fault.IGNORED_DELETION));

    private TierScripts() {}

    static void leadersAndStore(Run run) throws Exception {
        for (int round = 0; run.goesOn() || round < 5; round++) {
            int leader = run.leader(TOPIC);
            switch (round % 5) {
                case 0 -> ProcessScripts.killAndStart(run, leader);
                case 1 -> run.withoutSharedFolder(same -> ProcessScripts.killAndStart(run, leader));
                case 2 -> {
                    run.pause(leader);
                    run.calm(3, 6);
                    run.goOn(leader);
                }
                case 3 -> {
                    run.cutPower(run.nodes(), false);
                    run.startAll(run.nodes());
                }
                default -> {
                    run.wipe(leader);
                    run.start(leader);
                    run.awaitAllCaughtUp();
                }
            }
            run.awaitProgress(Scenarios.PROGRESS);
            run.calm(1, 4);
        }
        checkObjects(run);
    }

    /** After each fault of the bucket, records must move again, and no object may count as damaged. */
    static void bucketAndDisk(Run run) throws Exception {
        do {
            List<Fault> faults = new ArrayList<>(FAULTS);
            Collections.shuffle(faults, run.random());
            for (Fault fault : faults) {
                run.withFaultyBucket(fault, same -> {
                    run.calm(2, 4);
                    run.awaitProgress(Scenarios.PROGRESS);
                    checkUndamaged(run);
                });
                awaitMove(run);
            }
            run.withoutBucket(run.leader(TOPIC), same -> {
                awaitMove(run);
                awaitMove(run); // the first can have been under way
            });
            moveLessThanAnObject(run);
        } while (run.goesOn());
        checkObjects(run);
    }

    private static void moveLessThanAnObject(Run run) throws IOException {
        int node = run.anyNode();
        try (HoldfastClient client = run.connect();
                Producer producer = client.newProducer()) {
            client.topics()
                    .create(
                            SLOW_TOPIC,
                            TopicConfig.builder()
                                    .partitions(1)
                                    .retainLocalBytes(0L)
                                    .build());
            producer.send(ProducerRecord.of(SLOW_TOPIC, 0, null, new byte[100])).join();
            run.nearlyFillDisk(node);
            ClusterView.await("the only record in the tier", PATIENCE, () -> localStart(run, SLOW_TOPIC) > 0);
            run.awaitProgress(Scenarios.PROGRESS);
            run.freeDisk(node);
            client.topics().delete(SLOW_TOPIC);
        }
        run.awaitAllCaughtUp();
    }

    private static void awaitMove(Run run) {
        long before = localStart(run, TOPIC);
        ClusterView.await("records to move to the tier", PATIENCE, () -> localStart(run, TOPIC) > before);
    }

    private static long localStart(Run run, String topic) {
        return run.tiers(topic).stream()
                .mapToLong(ReplicaTier::localStartOffset)
                .max()
                .orElse(0);
    }

    /** The final reads show nothing about the tier if no record is there. */
    private static void checkObjects(Run run) {
        try (HoldfastClient client = run.connect()) {
            List<ReplicaTier> tiers = client.cluster().describe().replicas().stream()
                    .map(ReplicaDescription::tier)
                    .filter(Objects::nonNull)
                    .toList();
            if (tiers.stream().mapToLong(ReplicaTier::objects).sum() == 0
                    || tiers.stream().anyMatch(tier -> !tier.damagedObjects().isEmpty())) {
                throw new IllegalStateException("the tier has no objects, or damaged ones: " + tiers);
            }
        }
        checkUndamaged(run);
    }

    private static void checkUndamaged(Run run) {
        List<ReplicaTier> tiers = run.tiers(TOPIC);
        if (tiers.stream().anyMatch(tier -> !tier.damagedObjects().isEmpty())) {
            throw new IllegalStateException("intact objects count as damaged: " + tiers);
        }
    }
}
