package io.holdfast.cli.mirror;

import io.holdfast.cli.Output;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MirrorStatus;
import org.jspecify.annotations.Nullable;

/** Promotes read-only topics without their source. Each partition skips the offsets that the source may have used. */
record ForcedPromotion(HoldfastClient client, long skip, boolean isPlan) {
    static final long SKIP_MIN = 1_000_000_000;

    void run(TopicChoice choice) {
        if (skip < SKIP_MIN) {
            throw new IllegalArgumentException("set --skip to at least " + SKIP_MIN);
        }
        choice.in(client).forEach(this::promote);
    }

    private void promote(MirrorStatus topic) {
        String name = topic.topic().name();
        if (!topic.isReadOnly()) {
            Output.line("topic " + name + " takes records already");
            return;
        }
        MirrorStatus.Progress progress = topic.progress();
        long offsets = topic.role() == MirrorStatus.Role.PROMOTING
                ? topic.skip()
                : skip + (progress == null ? 0 : progress.lagRecords());
        if (!isPlan) {
            client.mirrors().beginPromotion(topic, offsets);
            client.mirrors().finishPromotion(client.mirrors().describe(name).status());
        }
        Output.line((isPlan ? "would promote" : "promoted") + " topic " + name + "; each partition skips " + offsets
                + " offsets. May be lost: " + loss(progress));
    }

    private static String loss(MirrorStatus.@Nullable Progress progress) {
        return progress == null
                ? "what another cluster has got since the demotion"
                : "the records that were not copied (" + progress.lagRecords()
                        + " at the last report), those of the last " + StatusText.seconds(progress.lag())
                        + ", scheduled records, and parts of transactions";
    }
}
