package io.holdfast.cli.copy;

import com.google.protobuf.util.Timestamps;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.v1.ExportedSession;
import io.holdfast.v1.RetainedMessage;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Copies the retained messages and sessions of MQTT. A backup only adds those that the cluster lacks. A live original also replaces those
 * that are not newer than its own.
 *
 * @param isStandby whether all topics of the cluster follow the original. Only then are earlier copies removed that the original lacks
 */
record SessionCopy(HoldfastClient client, Original original, List<CopiedTopic> topics, boolean isStandby) {
    private static final int ITEMS_PER_CALL = 1000;

    /** Returns how many it has written. */
    long retained() {
        // An original that has taken this cluster's place has also had this cluster's own messages.
        boolean wasOriginal = topics.stream()
                .anyMatch(topic ->
                        topic.from().status().source().equals(topic.to().identity()));
        CallBuffer<String> stale = buffer(subjects -> subjects.forEach(client.retained()::delete));
        AtomicLong written = new AtomicLong();
        CallBuffer<byte[]> calls = buffer(some -> written.addAndGet(
                original.isLive()
                        ? client.mirrors().copyRetained(some)
                        : client.backups().restoreRetained(some)));
        Pages.match(
                Pages.parsed(original.retained(), RetainedMessage.parser()),
                Pages.parsed(
                        original.isLive() ? Pages.of(client.backups()::exportRetained) : Stream.empty(),
                        RetainedMessage.parser()),
                Pages.BY_SUBJECT,
                (from, to) -> {
                    if (from != null && (to == null || replaces(from, to))) {
                        calls.add(from.toByteArray(), from.getSerializedSize());
                    } else if (from == null && to != null && isStandby && (to.getCopied() || wasOriginal)) {
                        stale.add(to.getRecord().getSubject(), 0);
                    }
                });
        calls.flush();
        stale.flush();
        return written.get();
    }

    /** The clocks of the source's nodes can differ, so the time only protects the cluster's own messages. */
    private static boolean replaces(RetainedMessage from, RetainedMessage to) {
        return !from.toBuilder().setCopied(to.getCopied()).build().equals(to)
                && (to.getCopied() || Timestamps.compare(from.getRetainTime(), to.getRetainTime()) >= 0);
    }

    /** Writes all, because their states have the ids of topics, and so cannot be compared. Returns how many the cluster has taken. */
    long sessions() {
        AtomicLong written = new AtomicLong();
        List<Long> topicIds = original.topicIds();
        CallBuffer<String> stale = buffer(clientIds -> clientIds.forEach(this::delete));
        CallBuffer<byte[]> calls = buffer(some -> written.addAndGet(
                original.isLive()
                        ? client.mirrors().copySessions(some, topicIds)
                        : client.backups().restoreSessions(some, topicIds)));
        Pages.match(
                Pages.parsed(original.sessions(), ExportedSession.parser()),
                Pages.parsed(
                        isStandby ? Pages.of(client.backups()::exportSessions) : Stream.empty(),
                        ExportedSession.parser()),
                Comparator.comparing(ExportedSession::getClientId),
                (from, to) -> {
                    if (from != null) {
                        calls.add(from.toByteArray(), from.getSerializedSize());
                    } else if (to != null && to.getCopied()) {
                        stale.add(to.getClientId(), 0);
                    }
                });
        calls.flush();
        stale.flush();
        return written.get();
    }

    /** A pass of a mirror ends when a promotion begins. */
    private <T> CallBuffer<T> buffer(Consumer<List<T>> call) {
        return new CallBuffer<>(ITEMS_PER_CALL, some -> {
            if (original.isLive()) {
                client.mirrors().checkRole(topics.get(0).to().status());
            }
            call.accept(some);
        });
    }

    private void delete(String clientId) {
        try {
            client.sessions().delete(clientId);
        } catch (HoldfastException e) {
            if (e.reason() != ErrorReason.SESSION_NOT_FOUND) {
                throw e;
            }
        }
    }
}
