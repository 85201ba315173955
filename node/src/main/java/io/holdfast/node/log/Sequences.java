package io.holdfast.node.log;

import io.holdfast.consensus.ProducerIdSpace;
import io.holdfast.consensus.Refusal;
import io.holdfast.v1.Sequence;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks the sequence of a batch, and divides it among the parts of the batch. */
final class Sequences {
    private Sequences() {}

    static void checkNumbers(@Nullable Sequence sequence, int records) {
        if (sequence == null || sequence.getNumbersCount() == 0) {
            return;
        }
        if (sequence.getProducerId() < ProducerIdSpace.NAMED_FROM || sequence.getMayResume()) {
            throw Refusal.invalid("send numbered records as a producer with a name, and without may_resume");
        }
        if (sequence.getNumbersCount() != records) {
            throw Refusal.invalid("send one number for each of the " + records + " records");
        }
        long previous = -1;
        for (long number : sequence.getNumbersList()) {
            if (number < previous) {
                throw Refusal.invalid("use rising numbers: " + number + " is below " + previous);
            }
            previous = number;
        }
    }

    /** The sequence of some records of a batch. They must not be stored if the records before them are refused. */
    static @Nullable Sequence part(@Nullable Sequence whole, int from, int records) {
        if (whole == null || (from == 0 && whole.getNumbersCount() <= records)) {
            return whole;
        }
        return whole.toBuilder()
                .setFirstSequence(whole.getFirstSequence() + from)
                .clearMayResume()
                .clearNumbers()
                .addAllNumbers(
                        whole.getNumbersCount() == 0
                                ? List.of()
                                : whole.getNumbersList().subList(from, from + records))
                .build();
    }

    /** Null if the records have no numbers. */
    static @Nullable Long lastNumber(Sequence sequence) {
        return sequence.getNumbersCount() == 0 ? null : sequence.getNumbers(sequence.getNumbersCount() - 1);
    }
}
