package io.holdfast.node.subject.service;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.log.IntactReplicas;
import io.holdfast.node.request.Errors;
import io.holdfast.node.response.ReadAllowance;
import io.holdfast.subject.Subject;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.StoredRecord;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends a subscriber the last values of its homes, topic by topic. They are the last ones before the offsets of its position, which stand
 * still meanwhile. The position names the subject that was sent last, so any node can continue. All methods run in {@code inOrder}.
 */
final class LastValueSender {
    /** A page fits into them, unless its positions are much longer than its records. */
    private static final int RESPONSES_PER_PAGE = 4;

    private final SubscriberPosition position;
    private final SortedMap<Long, FollowedHome> homes;
    private final SubscribeResponses responses;
    private final Executor inOrder;
    private final Runnable onPage;
    private final Consumer<Refusal> onFailure;

    private @Nullable FollowedHome current;
    private @Nullable LastValueMerge merge;

    private boolean isReading;

    /**
     * @param onPage runs when a page has arrived, and must call {@link #send}
     * @param onFailure gets a refusal that would come again. After other failures, the next {@link #send} tries again
     */
    LastValueSender(
            SubscriberPosition position,
            SortedMap<Long, FollowedHome> homes,
            SubscribeResponses responses,
            Executor inOrder,
            Runnable onPage,
            Consumer<Refusal> onFailure) {
        this.position = position;
        this.homes = homes;
        this.responses = responses;
        this.inOrder = inOrder;
        this.onPage = onPage;
        this.onFailure = onFailure;
    }

    /** Sends what the subscriber takes now. Returns whether all last values were sent. */
    boolean send() {
        while (position.lastValuesTopic() != 0 && !isReading && responses.isReady()) {
            SortedMap<Long, FollowedHome> left = homes.tailMap(position.lastValuesTopic());
            FollowedHome home = left.isEmpty() ? null : left.get(left.firstKey());
            if (home == null) {
                position.continueLastValues(0, null);
                merge = null;
            } else if (home.next().containsValue(SubscriberPosition.UNKNOWN)) {
                break;
            } else if (home != current || merge == null) {
                begin(home);
            } else {
                read(home, merge);
            }
        }
        return position.lastValuesTopic() == 0;
    }

    private void begin(FollowedHome home) {
        if (home.topic().getTopicId() != position.lastValuesTopic()) {
            position.continueLastValues(home.topic().getTopicId(), null);
        }
        current = home;
        merge = home.lastValues();
    }

    private void read(FollowedHome home, LastValueMerge from) {
        isReading = true;
        Subject after = position.lastSubject();
        ReadAllowance memory = responses.context().allowance().forNextResponse();
        memory.read(
                        LastValueMerge.PAGE_BYTES,
                        ReadAllowance.WAIT_NANOS_UNLIMITED,
                        responses.context().cancelled(),
                        grant -> from.page(after, grant.bytes()))
                .whenComplete((found, failure) -> inOrder.execute(() -> {
                    isReading = false;
                    try (memory) {
                        if (failure == null) {
                            memory.send(() -> sendOrDrop(home, found));
                            inOrder.execute(onPage);
                        } else {
                            failed(Errors.ofRead(failure));
                        }
                    }
                }));
    }

    /** A page never waits for the subscriber. What is not sent is read again. */
    private void sendOrDrop(FollowedHome home, LastValueMerge.Page page) {
        if (homes.get(home.topic().getTopicId()) == home) {
            for (int sent = 0; sent < RESPONSES_PER_PAGE || responses.isReady(); sent++) {
                send(home, page);
                if (page.records().isEmpty()) {
                    return;
                }
            }
        }
        merge = null;
    }

    private void failed(Refusal refusal) {
        if (refusal.reason() == ErrorReason.ERROR_REASON_INVALID_REQUEST
                || IntactReplicas.isDamagedEverywhere(refusal)) {
            onFailure.accept(refusal);
        }
    }

    private void send(FollowedHome home, LastValueMerge.Page from) {
        long topicId = home.topic().getTopicId();
        while (!from.records().isEmpty() && !responses.isFull()) {
            Map.Entry<Subject, StoredRecord> first = from.records().pollFirstEntry();
            position.continueLastValues(topicId, first.getKey());
            home.add(first.getValue(), true);
        }
        if (from.records().isEmpty()) {
            position.continueLastValues(from.through() == null ? topicId + 1 : topicId, from.through());
        }
        if (responses.next().getMessagesCount() > 0) {
            responses.send();
        }
    }
}
