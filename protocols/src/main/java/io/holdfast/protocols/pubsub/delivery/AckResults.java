package io.holdfast.protocols.pubsub.delivery;

import com.google.pubsub.v1.StreamingPullResponse.AcknowledgeConfirmation;
import com.google.pubsub.v1.StreamingPullResponse.ModifyAckDeadlineConfirmation;
import com.google.rpc.ErrorInfo;
import io.grpc.Status.Code;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.RequestContext;
import io.holdfast.protocols.pubsub.resource.PubSubErrors;
import io.holdfast.v1.ItemError;
import io.holdfast.v1.SettleResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The results of some {@link Acknowledgements}, in the forms in which Pub/Sub reports it. Immutable. */
final class AckResults {
    private static final String REASON = "EXACTLY_ONCE_ACKID_FAILURE";
    private static final String PERMANENT = "PERMANENT_FAILURE_INVALID_ACK_ID";
    private static final String TRANSIENT = "TRANSIENT_FAILURE_UNAVAILABLE";

    /** For a client that announces no limit. Node.js takes 64 KiB of headers. */
    private static final int HEADER_BYTES_USUAL = 56_000;

    private static final int HEADER_BYTES_MAX = 1 << 20;

    /** The other headers of an error, which have its message twice. */
    private static final int STATUS_BYTES = 2_800;

    private final List<String> done = new ArrayList<>();
    private final List<String> invalid = new ArrayList<>();
    private final List<String> toRepeat = new ArrayList<>();
    private boolean hasMalformed;
    private String whyToRepeat = "";

    AckResults(List<String> ids, List<SettleResult> results) {
        for (int i = 0; i < ids.size(); i++) {
            if (results.get(i).hasError()) {
                failed(ids.get(i), results.get(i).getError());
            } else {
                done.add(ids.get(i));
            }
        }
    }

    private void failed(String id, ItemError error) {
        switch (error.getReason()) {
            case ERROR_REASON_LEASE_LOST, ERROR_REASON_LEASE_TOTAL_REACHED -> invalid.add(id);
            case ERROR_REASON_INVALID_REQUEST, ERROR_REASON_PARTITION_NOT_FOUND -> {
                invalid.add(id);
                hasMalformed = true;
            }
            default -> {
                toRepeat.add(id);
                whyToRepeat = error.getMessage();
            }
        }
    }

    /** Throws the error for a subscription without exactly-once delivery, where an expired id is none. */
    void checkAtLeastOnce() {
        if (hasMalformed) {
            throw Refusal.invalid("send the ack ids of received messages, unchanged");
        }
        if (!toRepeat.isEmpty()) {
            throw PubSubErrors.of(Code.UNAVAILABLE, whyToRepeat);
        }
    }

    /**
     * Throws an error that lists each failed id. Java's client takes the others as confirmed, so a list that is too long is left out. The
     * other clients judge an id that is not listed by the code: they repeat it if the code is temporary, and otherwise report a failure.
     *
     * @param mayRepeatAll false for deadlines. A client that repeats a whole request would extend them without end
     */
    void checkExactlyOnce(RequestContext call, boolean mayRepeatAll) {
        Map<String, String> failures = new HashMap<>();
        invalid.forEach(id -> failures.put(id, PERMANENT));
        toRepeat.forEach(id -> failures.put(id, TRANSIENT));
        if (failures.isEmpty()) {
            return;
        }
        boolean fits = fits(failures, call);
        // After UNAVAILABLE, Java's client would repeat the call for a minute before it reads the list.
        Code ofInvalid = !done.isEmpty() && (fits || mayRepeatAll) ? Code.ABORTED : Code.INVALID_ARGUMENT;
        Code code = toRepeat.isEmpty() ? ofInvalid : Code.UNAVAILABLE;
        String message = toRepeat.isEmpty()
                ? "acknowledge each message before its deadline: " + invalid.size()
                        + " of the ack ids are expired or malformed"
                : whyToRepeat;
        throw fits ? PubSubErrors.of(code, message, REASON, failures) : PubSubErrors.of(code, message);
    }

    /** The list travels in a header, in base64. */
    private static boolean fits(Map<String, String> failures, RequestContext call) {
        int headerBytes = Math.min(call.headerBytesMax().orElse(HEADER_BYTES_USUAL), HEADER_BYTES_MAX);
        return ErrorInfo.newBuilder().putAllMetadata(failures).build().getSerializedSize()
                <= (headerBytes - STATUS_BYTES) / 4 * 3;
    }

    AcknowledgeConfirmation ofAcknowledgements() {
        return AcknowledgeConfirmation.newBuilder()
                .addAllAckIds(done)
                .addAllInvalidAckIds(invalid)
                .addAllTemporaryFailedAckIds(toRepeat)
                .build();
    }

    ModifyAckDeadlineConfirmation ofDeadlines() {
        return ModifyAckDeadlineConfirmation.newBuilder()
                .addAllAckIds(done)
                .addAllInvalidAckIds(invalid)
                .addAllTemporaryFailedAckIds(toRepeat)
                .build();
    }
}
