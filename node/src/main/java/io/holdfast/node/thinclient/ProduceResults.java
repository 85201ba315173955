package io.holdfast.node.thinclient;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.Headers;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ItemError;
import io.holdfast.v1.ProduceResult;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.WriteOutcome;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides what one attempt of Produce tells its client. A record may be sent in another request only if no attempt can store it: this is the
 * first attempt, or all attempts get the same refusal. One thread at a time.
 */
final class ProduceResults {
    private static final ProduceResult SEND_AGAIN =
            ProduceResult.newBuilder().setSendAgain(true).build();

    private final ProduceResult[] results;
    private final boolean isRetry;
    private ByteString sessionToken = ByteString.EMPTY;
    /** The repeatable refusal with the longest pause. */
    private @Nullable Refusal temporary;

    private boolean hasStored;
    private boolean isUncertain;
    private boolean haveKeysMoved;

    ProduceResults(int records, boolean isRetry) {
        this.results = new ProduceResult[records];
        this.isRetry = isRetry;
        Arrays.fill(results, SEND_AGAIN);
    }

    /**
     * Takes the invalid records, by their places. If there is one, this attempt sends nothing.
     *
     * @param othersMaySend whether another attempt may find all records valid
     */
    void refuse(Map<Integer, Refusal> invalid, boolean othersMaySend) {
        invalid.forEach((place, why) -> results[place] = othersMaySend ? refused(why) : error(why));
        if (othersMaySend && !invalid.isEmpty()) {
            sendNothing(Refusal.invalid(
                    "check whether the record is stored: the topic refuses another record of its repeated request"));
        }
    }

    private ProduceResult refused(Refusal why) {
        return error(isRetry ? why.withUnknownOutcome() : why);
    }

    private static ProduceResult error(Refusal why) {
        return ProduceResult.newBuilder().setError(Errors.item(why)).build();
    }

    /** For an attempt that sends no batch, and so cannot learn what an earlier one has stored. */
    void sendNothing(Refusal ifRetry) {
        if (isRetry) {
            Collections.replaceAll(all(), SEND_AGAIN, refused(ifRetry));
        }
    }

    /** Takes the answers of a partition for the records at these places. */
    void add(GroupId group, List<Integer> places, List<PublishResult> answers) {
        ProduceResult firstFailure = null;
        long end = 0;
        for (int i = 0; i < answers.size(); i++) {
            PublishResult answer = answers.get(i);
            if (answer.hasError()) {
                boolean isBlameless = firstFailure != null && !isRetry && lacksEarlierRecord(answer.getError());
                firstFailure = firstFailure == null ? failed(Errors.refusal(answer.getError())) : firstFailure;
                results[places.get(i)] = isBlameless ? SEND_AGAIN : firstFailure;
            } else {
                results[places.get(i)] = stored(answer);
                hasStored = true;
                end = answer.hasOffset() ? Math.max(end, answer.getOffset() + 1) : end;
            }
        }
        if (end > 0) {
            sessionToken = sessionToken.concat(Headers.token(ByteString.EMPTY, group, end));
        }
    }

    private static boolean lacksEarlierRecord(ItemError error) {
        return error.getReason() == ErrorReason.ERROR_REASON_SEQUENCE_GAP
                || error.getReason() == ErrorReason.ERROR_REASON_UNKNOWN_PRODUCER;
    }

    private ProduceResult failed(Refusal why) {
        if (why.reason() == ErrorReason.ERROR_REASON_KEYS_MOVED) {
            haveKeysMoved = true;
            return SEND_AGAIN; // a partition looks for a repeated batch first, and never gets its keys back
        }
        if (why.reason() == ErrorReason.ERROR_REASON_PARTITION_NOT_FOUND) {
            return failed(Refusal.of(
                    ErrorReason.ERROR_REASON_UNAVAILABLE,
                    "try again in a moment: a leader does not know its new partition yet"));
        }
        if (!RetryRule.isRepeatable(why)) {
            return refused(why);
        }
        isUncertain |= why.outcome() != WriteOutcome.WRITE_OUTCOME_NOT_APPLIED;
        if (temporary == null || RetryRule.pause(why).compareTo(RetryRule.pause(temporary)) > 0) {
            temporary = why;
        }
        return SEND_AGAIN;
    }

    private static ProduceResult stored(PublishResult answer) {
        ProduceResult.Builder result = ProduceResult.newBuilder()
                .setPartition(answer.getPartition())
                .setDuplicate(answer.getDuplicate())
                .setScheduleId(answer.getScheduleId());
        return answer.hasOffset() ? result.setOffset(answer.getOffset()).build() : result.build();
    }

    /** @throws Refusal if the client must repeat the request. That also makes it pause if nothing was stored */
    void checkComplete() {
        if (temporary != null && (isRetry || isUncertain || !hasStored)) {
            throw hasStored || isUncertain ? temporary.withUnknownOutcome() : temporary;
        }
    }

    boolean haveKeysMoved() {
        return haveKeysMoved;
    }

    ByteString sessionToken() {
        return sessionToken;
    }

    List<ProduceResult> all() {
        return Arrays.asList(results);
    }
}
