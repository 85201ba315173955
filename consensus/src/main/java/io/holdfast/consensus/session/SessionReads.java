package io.holdfast.consensus.session;

import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import io.holdfast.internal.v1.ReadSessionsRequest;
import io.holdfast.internal.v1.ReadSessionsResponse;
import io.holdfast.internal.v1.SessionMessage;
import io.holdfast.internal.v1.SessionRow;
import io.holdfast.v1.ListSessionsRequest;
import io.holdfast.v1.Session;
import io.holdfast.v1.SessionWill;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/** Answers one question about the MQTT sessions of a shard. It runs under the replica's lock, so each page is small. */
final class SessionReads {
    private static final int PAGE_BYTES = 128 << 10;
    private static final int ROWS_MAX = 125;
    /** A page can end after so many rows without having one. */
    private static final int PARSED_MAX = 4000;

    /** A session that ends with its connection stores no progress. Its row counts until its node has surely resumed it. */
    private static final long RESUME_MS = 60_000;

    private final SessionTable table;
    private final long nowMs;
    private final ReadSessionsResponse.Builder response = ReadSessionsResponse.newBuilder();

    SessionReads(SessionTable table, long nowMs) {
        this.table = table;
        this.nowMs = nowMs;
    }

    ReadSessionsResponse read(ReadSessionsRequest request) {
        switch (request.getReadCase()) {
            case CLIENT_ID -> one(request.getClientId());
            case LIST -> list(request.getList());
            case EXPORT_AFTER ->
                scan(request.getExportAfter(), "", ROWS_MAX, entry -> true, row -> {
                    return row.getExpirySeconds() == 0 || row.getMissingPages() > 0 ? 0 : add(forBackup(row));
                });
            case SHARING_AFTER -> scan(request.getSharingAfter(), "", PARSED_MAX, entry -> entry.shares, this::add);
            case SUBSCRIBED_AFTER -> subscribed(request.getSubscribedAfter());
            case READ_NOT_SET -> throw new IllegalArgumentException("the request asks for no sessions");
        }
        return response.setSessionCount(table.rows.count())
                .setConnectedCount(table.rows.connectedCount())
                .build();
    }

    /**
     * Leaves out the packet ids that would make a restored session drop a message as a duplicate. A backup lacks the outbox, whose messages
     * clients send again. A connected client is about to release its ids, and to use them for other messages.
     */
    private SessionRow forBackup(SessionRow row) {
        return row.toBuilder()
                .clearReceived()
                .addAllReceived(row.getReceivedList().stream()
                        .filter(packet -> row.getOwner() == 0 && !table.outbox.has(packet.getMessage()))
                        .toList())
                .build();
    }

    private void subscribed(String after) {
        scan(
                after,
                "",
                PARSED_MAX,
                entry -> true,
                row -> row.getExpirySeconds() > 0 || nowMs - row.getConnectMs() < RESUME_MS ? add(row) : 0);
        table.owners().forEach(owner -> response.addNodes(table.nodeOf(owner)));
    }

    private void one(String clientId) {
        SessionRow row = table.rows.get(clientId);
        if (row != null && SessionTimes.endMs(row) > nowMs) {
            add(row);
            response.addSessions(view(row));
        }
    }

    private void list(ListSessionsRequest list) {
        scan(
                list.getPageToken(),
                list.getClientIdPrefix(),
                list.getPageSize(),
                entry -> entry.owner != 0 || !list.getOnlyConnected(),
                row -> {
                    if (!list.getUser().isEmpty() && !list.getUser().equals(row.getUser())) {
                        return 0;
                    }
                    Session session = view(row);
                    response.addSessions(session);
                    return session.getSerializedSize();
                });
    }

    private int add(SessionRow row) {
        SessionRow withoutWill = row.toBuilder().clearWill().build();
        response.addRows(withoutWill);
        return withoutWill.getSerializedSize();
    }

    /** @param take returns the bytes that it has added to the response */
    private void scan(
            String after,
            String prefix,
            int most,
            Predicate<SessionRows.Entry> isWanted,
            ToIntFunction<SessionRow> take) {
        boolean isAtPrefix = after.compareTo(prefix) < 0;
        int parsed = 0;
        int taken = 0;
        int bytes = 0;
        String last = after;
        for (SessionRows.Entry entry : table.rows.from(isAtPrefix ? prefix : after, isAtPrefix)) {
            if (!entry.id.startsWith(prefix)) {
                return;
            }
            if (isWanted.test(entry)) {
                if (parsed++ == PARSED_MAX || taken >= most || bytes >= PAGE_BYTES) {
                    response.setMoreAfter(last);
                    return;
                }
                SessionRow row = entry.row();
                int added = SessionTimes.endMs(row) > nowMs ? take.applyAsInt(row) : 0;
                bytes += added;
                taken += Integer.signum(added);
            }
            last = entry.id;
        }
    }

    private Session view(SessionRow row) {
        Session.Builder session = Session.newBuilder()
                .setClientId(row.getClientId())
                .setUser(row.getUser())
                .setProtocol(row.getProtocol())
                .setNodeId(table.nodeOf(row.getOwner()))
                .setClientAddress(row.getClientAddress())
                .setConnectTime(Timestamps.fromMillis(row.getConnectMs()))
                .setSubscriptionCount(SessionParts.subscriptionCount(row));
        if (row.getOwner() == 0) {
            session.setDisconnectTime(Timestamps.fromMillis(row.getDisconnectMs()));
        }
        if (row.getExpirySeconds() < SessionTimes.NEVER_SECONDS) {
            session.setExpiry(Durations.fromSeconds(row.getExpirySeconds()));
        }
        if (row.hasWill()) {
            SessionMessage will = row.getWill().getMessage();
            session.setWill(SessionWill.newBuilder()
                    .setSubject(will.getRecord().getSubject())
                    .setDelay(Durations.fromSeconds(row.getWill().getDelaySeconds()))
                    .setQos(will.getQos())
                    .setRetain(will.getRetain()));
        }
        return session.build();
    }
}
