package io.holdfast.cli.mirror;

import io.holdfast.cli.Output;
import io.holdfast.cli.copy.Admission;
import io.holdfast.cli.copy.ClusterLevel;
import io.holdfast.cli.copy.Part;
import io.holdfast.cli.copy.PreparedCommits;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.MirrorStatus;
import io.holdfast.consensus.metadata.Recoveries;
import org.jspecify.annotations.Nullable;

/** Promotes read-only topics without their source. Each partition skips the offsets that the source may have used. */
record ForcedPromotion(HoldfastClient client, long skip, boolean isPlan) {

    /** Returns whether it has promoted all. A topic that fails does not hold up the others. */
    boolean run(TopicChoice choice) {
        ClusterLevel.checkServed(client);
        if (skip < Recoveries.SKIP_MIN) {
            throw new IllegalArgumentException("set --skip to at least " + Recoveries.SKIP_MIN);
        }
        boolean isComplete = true;
        for (MirrorStatus topic : choice.in(client)) {
            try {
                promote(topic);
            } catch (HoldfastException e) {
                Output.error("topic " + topic.topic().name() + " is not promoted: " + e.getMessage());
                isComplete = false;
            }
        }
        if (!isPlan) {
            UserChoice.detach(client);
        }
        Output.error("left out: " + Part.neverCopiedTo(client) + ", and " + Part.UNRELAYED);
        Output.error(
                Part.text(SlowCopy.PARTS)
                        + " are those of the mirror's last pass over them, about 30 s before its end."
                        + " A scheduled record that was delivered or cancelled since is delivered."
                        + " Producers are asked about the prepared records whose commits the log lacks. Only a mirror of '*' has retained messages and sessions, and only one with --users has users");
        return isComplete;
    }

    private void promote(MirrorStatus topic) {
        String name = topic.topic().name();
        if (!topic.isReadOnly()) {
            Output.line("topic " + name + " takes records already");
            return;
        }
        MirrorStatus.Progress progress = topic.progress();
        long offsets = topic.skip() > 0 ? topic.skip() : skip + (progress == null ? 0 : progress.lagRecords());
        if (!isPlan) {
            if (topic.role() == MirrorStatus.Role.PROMOTING && topic.skip() == 0) {
                client.mirrors().demote(topic); // the source may have got records since a planned promotion began
            }
            client.mirrors().beginPromotion(client.mirrors().describe(name).status(), offsets);
            new PreparedCommits(client, topic.topic()).removeCommitted();
        }
        new Admission(client, true, isPlan)
                .admit(isPlan ? topic : client.mirrors().describe(name).status());
        Output.line((isPlan ? "would promote" : "promoted") + " topic " + name + "; each partition skips " + offsets
                + " offsets. May be lost: " + loss(progress));
    }

    private static String loss(MirrorStatus.@Nullable Progress progress) {
        return progress == null
                ? "what another cluster has got since the demotion"
                : "the records that were not copied (" + progress.lagRecords()
                        + " at the last report), those of the last " + StatusText.seconds(progress.lag())
                        + ", and parts of transactions";
    }
}
