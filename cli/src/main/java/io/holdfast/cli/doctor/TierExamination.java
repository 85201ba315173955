package io.holdfast.cli.doctor;

import io.holdfast.cli.tier.TierCommand;
import io.holdfast.cli.tier.TierReport;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.ReplicaDescription;
import java.util.List;

/** Looks for a store that fails, and for missing or damaged objects. */
record TierExamination(HoldfastClient client, Findings findings) {
    /** @param replicas of all nodes */
    void run(List<ReplicaDescription> replicas) {
        if (replicas.stream().allMatch(replica -> replica.tier() == null)) {
            return;
        }
        TierReport report = TierReport.of(client.tier().status(), replicas);
        report.problems().stream()
                .findFirst()
                .ifPresent(
                        first -> findings.problem(
                                "the store of the tier fails for "
                                        + report.problems().size() + " partitions, such as " + first,
                                "repair the store or the nodes' credentials: until then, records stay on the disks and fill them"));
        report.damage()
                .forEach(text -> findings.problem(
                        text, "put the object back, restore the topic, or trim it beyond these offsets"));
        if (report.store().awaitsAdoption()) {
            findings.warning(TierCommand.NOT_ADOPTED, TierCommand.ADOPT);
        }
        if (report.problems().isEmpty() && report.damage().isEmpty()) {
            long objects = report.partitions().stream()
                    .mapToLong(TierReport.Partition::objects)
                    .sum();
            findings.fine("the tier in " + report.store().place() + " has " + objects + " objects");
        }
    }
}
