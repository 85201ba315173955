package io.holdfast.protocols.mqtt.session.store;

import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.SessionVerdict;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;

/** Turns the results of a shard of MQTT sessions into refusals. */
final class SessionErrors {
    private SessionErrors() {}

    /** @throws Refusal unless the operation is done */
    static void check(SessionVerdict verdict, String clientId) {
        Refusal refusal = switch (verdict) {
            case SESSION_VERDICT_DONE -> null;
            case SESSION_VERDICT_NOT_FOUND -> notFound(clientId);
            case SESSION_VERDICT_OTHER_USER ->
                Refusal.of(
                        ErrorReason.ERROR_REASON_PERMISSION_DENIED,
                        "use another client id, or have its session deleted: another user has this one");
            case SESSION_VERDICT_SHARD_FULL ->
                Refusal.of(
                        ErrorReason.ERROR_REASON_QUOTA_EXCEEDED,
                        "delete unused sessions, or raise sessions.memory: the shard of this client id is full");
            case SESSION_VERDICT_USER_FULL ->
                Refusal.of(
                        ErrorReason.ERROR_REASON_QUOTA_EXCEEDED,
                        "delete unused sessions of this user, make room for its waiting wills, or raise sessions.memory: one user gets three quarters of it");
            case SESSION_VERDICT_SESSION_FULL ->
                Refusal.of(
                        ErrorReason.ERROR_REASON_QUOTA_EXCEEDED,
                        "release earlier messages first: the session has too many at QoS 2");
            case SESSION_VERDICT_OUTBOX_FULL ->
                Refusal.later(
                        ErrorReason.ERROR_REASON_OVERLOADED,
                        "connect and publish again in a moment: too many messages at QoS 2 wait for their topics",
                        Duration.ofSeconds(1));
            default ->
                Refusal.of(ErrorReason.ERROR_REASON_UNAVAILABLE, "connect again: this connection has lost its session");
        };
        if (refusal != null) {
            throw refusal;
        }
    }

    static Refusal notFound(String clientId) {
        return Refusal.of(
                ErrorReason.ERROR_REASON_SESSION_NOT_FOUND,
                "check the client id: '" + clientId + "' has no session, or it has expired");
    }
}
