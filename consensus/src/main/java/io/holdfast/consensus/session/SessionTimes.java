package io.holdfast.consensus.session;

import io.holdfast.internal.v1.SessionRow;

/** The deadlines of an MQTT session, in milliseconds since 1970. {@link Long#MAX_VALUE} stands for none. */
public final class SessionTimes {
    /** The expiry of a session that stays until it is deleted. */
    public static final long NEVER_SECONDS = 0xFFFF_FFFFL;

    private SessionTimes() {}

    static long endMs(SessionRow row) {
        return row.getOwner() != 0 || row.getExpirySeconds() >= NEVER_SECONDS
                ? Long.MAX_VALUE
                : row.getDisconnectMs() + row.getExpirySeconds() * 1000;
    }

    /** A will is due after its delay, or at the end of its session. */
    static long dueMs(SessionRow row) {
        return row.getOwner() != 0 || !row.hasWill()
                ? endMs(row)
                : Math.min(endMs(row), row.getDisconnectMs() + row.getWill().getDelaySeconds() * 1000);
    }
}
