package io.holdfast.node.queue.push;

import java.util.Set;

/**
 * The result of one HTTP push request.
 *
 * @param status of the response; 0 if there was none
 * @param text for operators. It has nothing of the URL and no text of the endpoint, because both can contain secrets
 */
record PushResult(int status, String text) {
    static final PushResult CLOSED = none("the connection closed without a response");

    /** The node has ended the request, so it is no failure of the record. */
    static final PushResult ABORTED = none("aborted");

    /** As in Google Pub/Sub. */
    private static final Set<Integer> SUCCESSES = Set.of(102, 200, 201, 202, 204);

    static PushResult of(int status) {
        return new PushResult(status, "HTTP status " + status);
    }

    static PushResult none(String why) {
        return new PushResult(0, why);
    }

    boolean isSuccess() {
        return SUCCESSES.contains(status);
    }

    boolean hasResponse() {
        return status != 0;
    }
}
