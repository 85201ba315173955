package io.holdfast.cli.copy;

import io.holdfast.cli.Output;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.MirrorStatus;
import io.holdfast.client.SettledRetention;
import io.holdfast.client.StreamConfig;
import io.holdfast.client.StreamState;

/**
 * The last step of every promotion and restore. Nodes raise the limits of a copy that has records which its original has removed, but
 * they compare only totals. So a stream loses its limit for subjects if one subject exceeds it, because its original was such a copy.
 *
 * @param isLogNewer whether the records of the copy are newer than the positions of its groups. Nodes then raise all limits
 * @param isPlan whether to only print what would change
 */
public record Admission(HoldfastClient client, boolean isLogNewer, boolean isPlan) {
    public void admit(MirrorStatus copy) {
        StreamConfig stream = copy.topic().config().stream();
        boolean isCopy = !copy.source().isEmpty(); // a demoted topic is none
        if (isCopy && !isLogNewer && stream != null && stream.settled() != SettledRetention.KEEP) {
            liftLimitOfSubjects(copy.topic().name(), stream);
        }
        if (!isPlan) {
            client.mirrors().finishPromotion(copy);
        }
    }

    private void liftLimitOfSubjects(String topic, StreamConfig stream) {
        long limit = stream.subjectRecordsMax();
        // With a limit of 1, the source had removed each record that has a successor.
        if (limit <= 1 || !mayHaveSubjectAbove(topic, limit)) {
            return;
        }
        Output.line((isPlan ? "would remove" : "removing") + " limits of topic " + topic
                + ", which could delete records that its original has. When its consumers have caught up, run: holdfast topic update "
                + topic + " --retain-per-subject " + limit);
        if (!isPlan) {
            client.mirrors()
                    .configureStream(
                            client.mirrors().describe(topic),
                            stream.toBuilder().subjectRecordsMax(0).build());
        }
    }

    private boolean mayHaveSubjectAbove(String topic, long limit) {
        StreamState state = client.streams().describe(topic);
        long ofOneSubjectAtMost = state.records() - state.subjects() + 1;
        try {
            return ofOneSubjectAtMost > limit && client.backups().streams().subjectRecordsMost(topic) > limit;
        } catch (HoldfastException e) {
            if (e.reason() != ErrorReason.PERMISSION_DENIED) {
                throw e;
            }
            Output.error(
                    "cannot count the subjects of topic " + topic + ", so one may exceed its limit: " + e.getMessage());
            return true;
        }
    }
}
