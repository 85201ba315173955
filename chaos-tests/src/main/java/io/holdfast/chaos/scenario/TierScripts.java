package io.holdfast.chaos.scenario;

import com.google.common.collect.ImmutableList;
import io.holdfast.chaos.workload.LogShape;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.ReplicaDescription;
import io.holdfast.client.ReplicaTier;
import java.util.List;
import java.util.Objects;

/** Scripts in which records move to the tier while nodes and the store fail. */
final class TierScripts {
    static final List<String> SMALL_OBJECTS = ImmutableList.<String>builder()
            .addAll(Scenario.SMALL_LOGS)
            .add("  tier-object-size: 32KiB", "  tier-delete-after: 2s")
            .build();

    private TierScripts() {}

    static void leadersAndStore(Run run) throws Exception {
        for (int round = 0; run.goesOn() || round < 5; round++) {
            int leader = run.leader(LogShape.TIERED.topic());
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
    }
}
