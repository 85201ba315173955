package io.holdfast.cli.copy;

import io.holdfast.cli.Output;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MirrorStatus;
import io.holdfast.client.SettledRetention;
import io.holdfast.client.StreamConfig;
import io.holdfast.client.StreamState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The limits that the copy of a stream may exceed, because it still has jobs that were finished in its original. They would remove the
 * oldest jobs, which are those that wait.
 *
 * @param without the settings of the stream without these limits
 * @param options of {@code holdfast topic update} that set them again
 */
public record ExceededLimits(StreamConfig without, List<String> options) {
    public static Optional<ExceededLimits> of(HoldfastClient client, MirrorStatus mirror) {
        StreamConfig stream = mirror.topic().config().stream();
        if (stream == null
                || stream.settled() == SettledRetention.KEEP
                || mirror.source().isEmpty()) {
            return Optional.empty();
        }
        StreamState state = client.streams().describe(mirror.topic().name());
        StreamConfig.Builder without = stream.toBuilder();
        List<String> options = new ArrayList<>();
        if (!stream.rejectWhenFull() && exceeds(state.records(), stream.recordsMax())) {
            without.recordsMax(0);
            options.add("--retain-records " + stream.recordsMax());
        }
        if (!stream.rejectWhenFull() && exceeds(state.bytes(), stream.bytesMax())) {
            without.bytesMax(0);
            options.add("--retain-bytes " + stream.bytesMax());
        }
        long ofOneSubjectAtMost = state.records() - state.subjects() + 1;
        // With a limit of 1, the source had removed each record that has a successor.
        if (stream.subjectRecordsMax() > 1 && ofOneSubjectAtMost > stream.subjectRecordsMax()) {
            without.subjectRecordsMax(0);
            options.add("--retain-per-subject " + stream.subjectRecordsMax());
        }
        return options.isEmpty() ? Optional.empty() : Optional.of(new ExceededLimits(without.build(), options));
    }

    /** Call it during a promotion. Says how to set the limits again. */
    public void lift(HoldfastClient client, String stream, boolean isPlan) {
        Output.line((isPlan ? "would remove" : "removing") + " limits of stream " + stream
                + ", which could delete waiting records. When its consumers have caught up, run: holdfast topic update "
                + stream + " " + String.join(" ", options));
        if (!isPlan) {
            client.mirrors().configureStream(client.mirrors().describe(stream), without);
        }
    }

    private static boolean exceeds(long amount, long limit) {
        return limit > 0 && amount > limit;
    }
}
