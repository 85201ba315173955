package io.holdfast.consensus.session;

import static io.holdfast.internal.v1.SessionVerdict.SESSION_VERDICT_DONE;
import static io.holdfast.internal.v1.SessionVerdict.SESSION_VERDICT_EXISTS;
import static io.holdfast.internal.v1.SessionVerdict.SESSION_VERDICT_FENCED;
import static io.holdfast.internal.v1.SessionVerdict.SESSION_VERDICT_HELD;
import static io.holdfast.internal.v1.SessionVerdict.SESSION_VERDICT_NOT_FOUND;
import static io.holdfast.internal.v1.SessionVerdict.SESSION_VERDICT_OTHER_USER;
import static io.holdfast.internal.v1.SessionVerdict.SESSION_VERDICT_OUTBOX_FULL;
import static io.holdfast.internal.v1.SessionVerdict.SESSION_VERDICT_SESSION_FULL;
import static io.holdfast.internal.v1.SessionVerdict.SESSION_VERDICT_SHARD_FULL;
import static io.holdfast.internal.v1.SessionVerdict.SESSION_VERDICT_USER_FULL;

import com.google.protobuf.util.Timestamps;
import io.holdfast.internal.v1.OutboxRow;
import io.holdfast.internal.v1.ReceivedPacket;
import io.holdfast.internal.v1.SessionAnswer;
import io.holdfast.internal.v1.SessionClaim;
import io.holdfast.internal.v1.SessionMessage;
import io.holdfast.internal.v1.SessionOperation;
import io.holdfast.internal.v1.SessionQuota;
import io.holdfast.internal.v1.SessionReceipt;
import io.holdfast.internal.v1.SessionRestore;
import io.holdfast.internal.v1.SessionRow;
import io.holdfast.internal.v1.SessionSave;
import io.holdfast.internal.v1.SessionVerdict;
import io.holdfast.internal.v1.SubscriptionPage;
import io.holdfast.internal.v1.TurnBack;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.LongToIntFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Applies operations to an MQTT session. Part of {@link SessionTable}.
 *
 * <pre>
 * none --claim--> connected --close, owner lost, forced claim--> away --expiry, clean start--> none
 *                     ^------------------claim--------------------+
 * </pre>
 *
 * A will goes into the outbox when its session has been away for the delay, or ends. A claim that resumes the session before that drops it.
 */
final class SessionRules {
    /** Packet ids that a client has not released. Replicas apply the limit, so a change needs a feature level. */
    static final int RECEIVED_MAX = 1024;

    private final SessionRows rows;
    private final SessionOutbox outbox;
    private final LongSupplier numbers;
    private final LongToIntFunction nodeOfOwner;

    /** @param numbers rise, and never repeat */
    SessionRules(SessionRows rows, SessionOutbox outbox, LongSupplier numbers, LongToIntFunction nodeOfOwner) {
        this.rows = rows;
        this.outbox = outbox;
        this.numbers = numbers;
        this.nodeOfOwner = nodeOfOwner;
    }

    SessionAnswer apply(long owner, SessionOperation operation, SessionQuota quota, long nowMs) throws IOException {
        SessionRow row = settled(rows.get(operation.getClientId()), nowMs);
        if (operation.hasClaim()) {
            return claim(owner, operation, row, quota, nowMs).build();
        }
        if (row == null || row.getOwner() != owner || row.getEpoch() != operation.getEpoch()) {
            return answer(SESSION_VERDICT_FENCED).build();
        }
        SessionAnswer.Builder answer = switch (operation.getOperationCase()) {
            case SAVE -> save(row, operation.getSave(), quota);
            case RECEIVE -> receive(row, operation.getReceive(), quota);
            case RELEASE -> answer(SESSION_VERDICT_DONE).setExisted(forget(row, indexOf(row, operation.getRelease())));
            case CLOSE -> {
                SessionRow.Builder closed =
                        row.toBuilder().setExpirySeconds(operation.getClose().getExpirySeconds());
                disconnect((operation.getClose().getPublishWill() ? closed : closed.clearWill()).build(), nowMs);
                yield answer(SESSION_VERDICT_DONE);
            }
            case CLAIM, OPERATION_NOT_SET ->
                throw new IOException("a session has an operation of a newer Holdfast version");
        };
        return answer.build();
    }

    private SessionAnswer.Builder claim(
            long owner, SessionOperation operation, @Nullable SessionRow before, SessionQuota quota, long nowMs) {
        SessionClaim claim = operation.getClaim();
        if (before != null && !mayTake(claim, before)) {
            return answer(SESSION_VERDICT_OTHER_USER);
        }
        if (before != null && before.getOwner() != 0 && !claim.getForce()) {
            return connection(SESSION_VERDICT_HELD, before);
        }
        SessionVerdict room = roomFor(claim, before, quota);
        if (room != SESSION_VERDICT_DONE) {
            return answer(room);
        }
        SessionRow resumed = before != null && before.getOwner() != 0 ? disconnect(before, nowMs) : before;
        if (resumed != null && (claim.getCleanStart() || resumed.getMissingPages() > 0)) {
            publishWill(resumed, nowMs);
            resumed = null;
        }
        SessionRow.Builder row = (resumed == null ? SessionRow.newBuilder() : resumed.toBuilder())
                .setClientId(operation.getClientId())
                .setUser(claim.getUser())
                .setProtocol(claim.getProtocol())
                .setClientAddress(claim.getClientAddress())
                .setOwner(owner)
                .setEpoch(numbers.getAsLong())
                .setConnectMs(nowMs)
                .clearDisconnectMs()
                .clearTurnedBack()
                .setRepeatsRefused(claim.getRepeatsRefused())
                .setExpirySeconds(claim.getExpirySeconds());
        rows.put((claim.hasWill() ? row.setWill(claim.getWill()) : row.clearWill()).build());
        return answer(SESSION_VERDICT_DONE)
                .setEpoch(row.getEpoch())
                .setExisted(resumed != null)
                .setMessage(outbox.lastWill(operation.getClientId()));
    }

    /** A session from before the cluster had users goes to the first user who claims it. */
    private static boolean mayTake(SessionClaim claim, SessionRow row) {
        return claim.getAnyUser() || row.getUser().isEmpty() || row.getUser().equals(claim.getUser());
    }

    /** Wills enter the outbox without a limit, so a new one needs room besides all that wait there. */
    private SessionVerdict roomFor(SessionClaim claim, @Nullable SessionRow before, SessionQuota quota) {
        SessionVerdict forSession = room(claim.getUser(), before == null ? 1 : 0, quota.getBytes());
        if (forSession != SESSION_VERDICT_DONE || !claim.hasWill()) {
            return forSession;
        }
        long bytesMax = withReserve(quota) + quota.getOutboxBytes();
        if (rows.bytes() + outbox.bytes() >= bytesMax) {
            return SESSION_VERDICT_SHARD_FULL;
        }
        if (quota.getCountsWillsOfUsers()
                && roomOfUser(claim.getUser(), outbox.willBytesOf(claim.getUser()), bytesMax) != SESSION_VERDICT_DONE) {
            return SESSION_VERDICT_USER_FULL;
        }
        long growth = claim.getWill().getSerializedSize()
                - (before == null ? 0 : before.getWill().getSerializedSize());
        return roomOfUser(claim.getUser(), growth, withReserve(quota));
    }

    private SessionVerdict room(String user, long growth, long bytesMax) {
        return growth > 0 && rows.bytes() + growth > bytesMax
                ? SESSION_VERDICT_SHARD_FULL
                : roomOfUser(user, growth, bytesMax);
    }

    /** One user gets three quarters. So even with its reserve, it leaves room for the new sessions of others. */
    private SessionVerdict roomOfUser(String user, long growth, long bytesMax) {
        return growth > 0 && !user.isEmpty() && rows.bytesOfUser(user) + growth > bytesMax - bytesMax / 4
                ? SESSION_VERDICT_USER_FULL
                : SESSION_VERDICT_DONE;
    }

    /** A full shard still lets its sessions continue. */
    private static long withReserve(SessionQuota quota) {
        return quota.getBytes() + quota.getBytes() / 4;
    }

    private SessionAnswer.Builder save(SessionRow row, SessionSave save, SessionQuota quota) {
        SessionRow.Builder builder = row.toBuilder();
        if (save.hasSubscriptions()) {
            builder.setSubscriptions(save.getSubscriptions()).setShares(save.getShares());
        }
        if (save.getPagesCount() > 0) {
            builder.clearPages()
                    .addAllPages(replaced(row.getPagesList(), save.getPagesList()))
                    .setShares(save.getShares());
        }
        if (save.hasProgress()) {
            builder.setProgress(save.getProgress());
        }
        SessionRow saved = builder.build();
        long growth = saved.getSerializedSize() - row.getSerializedSize();
        boolean subscribes =
                saved.getSubscriptions().size() > row.getSubscriptions().size()
                        || SessionParts.countInPages(saved) > SessionParts.countInPages(row);
        SessionVerdict room = room(row.getUser(), growth, subscribes ? quota.getBytes() : withReserve(quota));
        if (room == SESSION_VERDICT_DONE) {
            rows.put(saved);
        }
        return answer(room);
    }

    private static List<SubscriptionPage> replaced(List<SubscriptionPage> pages, List<SubscriptionPage> changed) {
        Map<Integer, SubscriptionPage> byNumber = new TreeMap<>();
        pages.forEach(page -> byNumber.put(page.getNumber(), page));
        changed.forEach(page -> byNumber.put(page.getNumber(), page));
        return byNumber.values().stream().filter(page -> page.getCount() > 0).toList();
    }

    private SessionAnswer.Builder receive(SessionRow row, SessionReceipt receipt, SessionQuota quota) {
        int known = indexOf(row, receipt.getPacketId());
        if (known >= 0) {
            long number = row.getReceived(known).getMessage();
            return answer(SESSION_VERDICT_DONE).setMessage(outbox.has(number) ? number : 0);
        }
        if (!receipt.hasMessage()) {
            return answer(SESSION_VERDICT_NOT_FOUND);
        }
        if (row.getReceivedCount() >= RECEIVED_MAX) {
            return answer(SESSION_VERDICT_SESSION_FULL);
        }
        SessionVerdict room = room(row.getUser(), 1, withReserve(quota));
        if (room != SESSION_VERDICT_DONE) {
            return answer(room);
        }
        if (row.getTurnedBack() || outbox.bytesWithoutWills() >= quota.getOutboxBytes()) {
            rows.put(row.toBuilder().setTurnedBack(true).build());
            return answer(SESSION_VERDICT_OUTBOX_FULL);
        }
        long number = post(row, receipt.getPacketId(), receipt.getMessage());
        rows.put(row.toBuilder()
                .addReceived(ReceivedPacket.newBuilder()
                        .setPacketId(receipt.getPacketId())
                        .setMessage(number))
                .build());
        return answer(SESSION_VERDICT_DONE).setMessage(number);
    }

    /** Frees the packet id of a message that is not stored, so that the client can send it again. */
    void refused(OutboxRow message) {
        SessionRow row = rows.get(message.getClientId());
        if (row != null && hasReceived(row, message.getPacketId(), message.getNumber())) {
            forget(
                    row.getRepeatsRefused()
                            ? row.toBuilder().setTurnedBack(true).build()
                            : row,
                    indexOf(row, message.getPacketId()));
            if (row.getRepeatsRefused()) {
                turnBack(laterOfClient(message));
            }
        }
    }

    private Set<Long> laterOfClient(OutboxRow message) {
        return outbox.waiting().stream()
                .filter(one -> one.getNumber() > message.getNumber()
                        && one.getClientId().equals(message.getClientId()))
                .map(OutboxRow::getNumber)
                .collect(Collectors.toSet());
    }

    /** See {@link TurnBack}. */
    void turnBack(Set<Long> numbers) {
        Set<String> clients = new HashSet<>();
        for (OutboxRow message : List.copyOf(outbox.waiting())) {
            String id = message.getClientId();
            if (message.getPacketId() != 0 && (numbers.contains(message.getNumber()) || clients.contains(id))) {
                clients.add(id);
                outbox.remove(message.getNumber());
                SessionRow row = rows.get(id);
                if (row != null && hasReceived(row, message.getPacketId(), message.getNumber())) {
                    forget(row.toBuilder().setTurnedBack(true).build(), indexOf(row, message.getPacketId()));
                }
            }
        }
    }

    static boolean hasReceived(SessionRow row, int packetId, long number) {
        int index = indexOf(row, packetId);
        return index >= 0 && row.getReceived(index).getMessage() == number;
    }

    private static int indexOf(SessionRow row, int packetId) {
        for (int i = 0; i < row.getReceivedCount(); i++) {
            if (row.getReceived(i).getPacketId() == packetId) {
                return i;
            }
        }
        return -1;
    }

    private boolean forget(SessionRow row, int index) {
        if (index >= 0) {
            rows.put(row.toBuilder().removeReceived(index).build());
        }
        return index >= 0;
    }

    // ---- without a connection

    void disconnectAll(long owner, long nowMs) {
        for (SessionRows.Entry entry : List.copyOf(rows.ownedBy(owner))) {
            disconnect(entry.row(), nowMs);
        }
    }

    /** Returns what remains of the session. */
    private @Nullable SessionRow disconnect(SessionRow row, long nowMs) {
        SessionRow away = row.toBuilder().clearOwner().setDisconnectMs(nowMs).build();
        rows.put(away);
        return settled(away, nowMs);
    }

    void sweep(int most, long nowMs) {
        for (int i = 0; i < most && rows.nextDueMs() <= nowMs; i++) {
            settled(rows.nextDue(), nowMs);
        }
    }

    /** Does what is due, so that no operation depends on the time of the last sweep. Returns what remains of the session. */
    private @Nullable SessionRow settled(@Nullable SessionRow row, long nowMs) {
        if (row == null || SessionTimes.dueMs(row) > nowMs) {
            return row;
        }
        publishWill(row, nowMs);
        if (SessionTimes.endMs(row) <= nowMs) {
            rows.remove(row.getClientId());
            return null;
        }
        SessionRow rest = row.toBuilder().clearWill().build();
        rows.put(rest);
        return rest;
    }

    private void publishWill(SessionRow row, long nowMs) {
        if (row.hasWill()) {
            SessionMessage.Builder will = row.getWill().getMessage().toBuilder().setEpoch(row.getEpoch());
            will.getRecordBuilder().setEventTime(Timestamps.fromMillis(nowMs));
            post(row, 0, will.build());
        }
    }

    private long post(SessionRow from, int packetId, SessionMessage message) {
        long number = numbers.getAsLong();
        outbox.add(OutboxRow.newBuilder()
                .setNumber(number)
                .setClientId(from.getClientId())
                .setPacketId(packetId)
                .setMessage(message)
                .build());
        return number;
    }

    // ---- for operators

    SessionAnswer delete(String clientId, long nowMs) {
        SessionRow row = settled(rows.get(clientId), nowMs);
        if (row == null) {
            return answer(SESSION_VERDICT_NOT_FOUND).build();
        }
        rows.remove(clientId);
        return connection(SESSION_VERDICT_DONE, row).build();
    }

    /** A restore that begins again replaces an incomplete session. */
    SessionVerdict restore(SessionRestore step, long nowMs) {
        SessionRow part = step.getRow();
        SessionRow before = settled(rows.get(part.getClientId()), nowMs);
        if (before == null) {
            return step.getContinues() ? SESSION_VERDICT_NOT_FOUND : add(part, step.getQuota(), nowMs);
        }
        boolean isOutdated =
                step.getReplaces() && before.getOwner() == 0 && before.getConnectMs() <= part.getConnectMs();
        if (before.getMissingPages() == 0 && !isOutdated) {
            return SESSION_VERDICT_EXISTS;
        }
        if (step.getContinues() && before.getMissingPages() != part.getPagesCount() + part.getMissingPages()) {
            return SESSION_VERDICT_FENCED;
        }
        rows.remove(part.getClientId());
        SessionRow row = step.getContinues()
                ? before.toBuilder()
                        .addAllPages(part.getPagesList())
                        .setMissingPages(part.getMissingPages())
                        .build()
                : part;
        return add(row, step.getQuota(), nowMs);
    }

    private SessionVerdict add(SessionRow exported, SessionQuota quota, long nowMs) {
        SessionRow.Builder row =
                exported.toBuilder().clearOwner().clearEpoch().clearWill().setDisconnectMs(nowMs);
        row.getReceivedBuilderList().forEach(ReceivedPacket.Builder::clearMessage);
        if (rows.bytes() + SessionRows.bytesOf(row.build()) > quota.getBytes()) {
            return SESSION_VERDICT_SHARD_FULL;
        }
        rows.put(row.build());
        return SESSION_VERDICT_DONE;
    }

    private SessionAnswer.Builder connection(SessionVerdict verdict, SessionRow row) {
        return answer(verdict).setEpoch(row.getEpoch()).setNode(nodeOfOwner.applyAsInt(row.getOwner()));
    }

    private static SessionAnswer.Builder answer(SessionVerdict verdict) {
        return SessionAnswer.newBuilder().setVerdict(verdict);
    }
}
