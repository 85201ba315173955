package io.holdfast.consensus;

import io.holdfast.v1.ErrorReason;
import java.util.Map;

/**
 * Who can cure a {@link Refusal}. It follows from the reason and the facts, so it is the same on each node that the refusal passes. Only the
 * outcome says whether the request may have taken effect already.
 */
public enum Cure {
    /** The state passes by itself, as an election, a start or a stop does. The node may wait, and repeat the request. */
    WAITING,
    /** The client can send the request again, later or to another node. A repeat by the node would add to its load, or come too late. */
    RETRY,
    /** The login has expired. The client can send the request again with new credentials; the node has none. */
    NEW_LOGIN,
    /** The same request fails again, until somebody changes the cluster, its limits or the client. */
    NOBODY;

    public static Cure of(ErrorReason reason, Map<String, String> facts) {
        return switch (reason) {
            case ERROR_REASON_NOT_LEADER -> WAITING;
            case ERROR_REASON_UNAVAILABLE -> facts.containsKey(Refusal.LOGIN_EXPIRED) ? NEW_LOGIN : WAITING;
            case ERROR_REASON_OVERLOADED, ERROR_REASON_DEADLINE_EXPIRED, ERROR_REASON_READ_TOO_STALE -> RETRY;
            default -> NOBODY;
        };
    }
}
