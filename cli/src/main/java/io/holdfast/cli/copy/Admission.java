package io.holdfast.cli.copy;

import io.holdfast.cli.Output;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.MirrorStatus;
import io.holdfast.client.SettledRetention;
import io.holdfast.client.StreamConfig;
import io.holdfast.client.StreamState;
import io.holdfast.client.TopicConfig;
import io.holdfast.consensus.metadata.FeatureLevel;
import java.util.ArrayList;
import java.util.List;

/**
 * The last step of every promotion and restore. A copy can have records that its original has removed: replaced ones in a compacted topic,
 * and finished jobs in a stream. Nodes of version 0.3 count them for its limits, and would delete older records that the original has. So
 * the copy loses these limits if its cluster can have such nodes. It also loses a limit that one subject exceeds because its original was
 * such a copy, since nodes compare only totals.
 *
 * @param isLogNewer whether the records of the copy are newer than the positions of its groups
 * @param isPlan whether to only print what would change
 */
public record Admission(HoldfastClient client, boolean isLogNewer, boolean isPlan) {
    public void admit(MirrorStatus copy) {
        admit(copy, () -> {});
    }

    /** @param lastLook runs while the topic is still read-only, and has its final limits */
    public void admit(MirrorStatus copy, Runnable lastLook) {
        if (!copy.source().isEmpty()) { // a demoted topic is no copy
            liftLimits(copy.topic().name(), copy.topic().config());
        }
        lastLook.run();
        if (!isPlan) {
            client.mirrors().finishPromotion(copy);
        }
    }

    private void liftLimits(String topic, TopicConfig config) {
        StreamConfig stream = config.stream();
        if (stream != null && stream.settled() != SettledRetention.KEEP && (!isLogNewer || mayHaveOldNodes())) {
            liftLimitsOfStream(topic, stream);
        } else if (config.compaction() != null
                && config.retainBytes() > 0
                && mayHaveOldNodes()
                && client.mirrors().mayExceedSizeLimit(topic)) {
            lift(
                    topic,
                    "it is compacted",
                    List.of("--retain-bytes " + config.retainBytes()),
                    () -> client.mirrors().removeSizeLimit(client.mirrors().describe(topic)));
        }
    }

    private boolean mayHaveOldNodes() {
        return TargetLevel.isBelow(client, FeatureLevel.FIFTH, true);
    }

    private void liftLimitsOfStream(String topic, StreamConfig stream) {
        StreamState state = client.streams().describe(topic);
        StreamConfig.Builder without = stream.toBuilder();
        List<String> options = new ArrayList<>();
        boolean liftsTotals = isLogNewer && !stream.rejectWhenFull();
        if (liftsTotals && exceeds(state.records(), stream.recordsMax())) {
            without.recordsMax(0);
            options.add("--retain-records " + stream.recordsMax());
        }
        if (liftsTotals && exceeds(state.bytes(), stream.bytesMax())) {
            without.bytesMax(0);
            options.add("--retain-bytes " + stream.bytesMax());
        }
        // With a limit of 1, the source had removed each record that has a successor.
        if (stream.subjectRecordsMax() > 1 && mayHaveSubjectAbove(topic, state, stream.subjectRecordsMax())) {
            without.subjectRecordsMax(0);
            options.add("--retain-per-subject " + stream.subjectRecordsMax());
        }
        if (!options.isEmpty()) {
            lift(
                    topic,
                    "its consumers have caught up",
                    options,
                    () -> client.mirrors().configureStream(client.mirrors().describe(topic), without.build()));
        }
    }

    private boolean mayHaveSubjectAbove(String topic, StreamState state, long limit) {
        long ofOneSubjectAtMost = state.records() - state.subjects() + 1;
        try {
            return ofOneSubjectAtMost > limit
                    && (isLogNewer || client.backups().streams().subjectRecordsMost(topic) > limit);
        } catch (HoldfastException e) {
            if (e.reason() != ErrorReason.PERMISSION_DENIED) {
                throw e;
            }
            Output.error(
                    "cannot count the subjects of topic " + topic + ", so one may exceed its limit: " + e.getMessage());
            return true;
        }
    }

    private static boolean exceeds(long amount, long limit) {
        return limit > 0 && amount > limit;
    }

    /** @param options of {@code holdfast topic update} that set the limits again */
    private void lift(String topic, String when, List<String> options, Runnable change) {
        Output.line((isPlan ? "would remove" : "removing") + " limits of topic " + topic
                + ", which could delete records that its original has. When " + when + ", run: holdfast topic update "
                + topic + " " + String.join(" ", options));
        if (!isPlan) {
            change.run();
        }
    }
}
