package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.StoredSubscription;
import io.holdfast.protocols.mqtt.session.client.ClientSubscription;
import io.holdfast.subject.FilterMap;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.ErrorReason;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The subscriptions of one MQTT session, by name and by subject. Only on the thread of the session, except {@link #matching}. */
final class SubscriptionTable {
    /** Of their stored form, without their starts. The router limits their number. */
    static final int BYTES_MAX = 24 << 20;

    /** To find the overlaps of a wildcard can take a step for each filter. With more filters, each message searches for its matches. */
    private static final int COMPARED_MAX = 1_000;

    final SubscriptionPages pages = new SubscriptionPages();

    private final Map<String, ActiveSubscription> byName = new LinkedHashMap<>(2);

    /** Without the shared ones: each of those gives a copy of its own. */
    private final FilterMap<List<ActiveSubscription>> byFilter = new FilterMap<>();

    private final Set<ActiveSubscription> shared = new LinkedHashSet<>(0);
    private final Map<String, ActiveSubscription> denied = new LinkedHashMap<>(0);
    private int bytes;
    private volatile boolean hasUnknownOverlaps;

    @Nullable
    ActiveSubscription get(String name) {
        return byName.get(name);
    }

    Collection<ActiveSubscription> all() {
        return byName.values();
    }

    Collection<ActiveSubscription> shared() {
        return shared;
    }

    Collection<ActiveSubscription> denied() {
        return denied.values();
    }

    boolean isDenied(String name) {
        return denied.containsKey(name);
    }

    /** Keeps a subscription only in its page. MQTT cannot tell a client that resumes its session to subscribe again. */
    void deny(ActiveSubscription subscribed) {
        subscribed.isDenied = true;
        denied.put(subscribed.name(), subscribed);
        addToPage(subscribed);
    }

    /** Returns whether a subscription of this name was denied. */
    boolean forgetDenied(String name) {
        ActiveSubscription forgotten = denied.remove(name);
        if (forgotten != null) {
            removeFromPage(forgotten);
        }
        return forgotten != null;
    }

    private void addToPage(ActiveSubscription added) {
        int size = bytes(added.options);
        bytes += size;
        pages.add(added, size);
    }

    private void removeFromPage(ActiveSubscription removed) {
        int size = bytes(removed.options);
        bytes -= size;
        pages.remove(removed, size);
    }

    /**
     * The page for a further subscription.
     *
     *
     * @throws Refusal QUOTA_EXCEEDED if it does not fit
     */
    int pageFor(ClientSubscription options) {
        int needed = bytes + bytes(options);
        if (needed > BYTES_MAX) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_QUOTA_EXCEEDED,
                    "end other subscriptions, or use wildcards: the filters of a session can have " + BYTES_MAX
                            + " bytes together");
        }
        return pages.withRoom();
    }

    private static int bytes(ClientSubscription options) {
        StoredSubscription stored = ActiveSubscription.toStored(options);
        return stored.toBuilder()
                .clearQos()
                .clearNoLocal()
                .clearRetainAsPublished()
                .clearId()
                .build()
                .getSerializedSize();
    }

    void add(ActiveSubscription added) {
        byName.put(added.name(), added);
        forgetDenied(added.name());
        addToPage(added);
        if (added.isShared()) {
            shared.add(added);
        } else {
            added.filters.forEach(filter -> markOverlaps(added, filter));
            for (SubjectFilter filter : added.filters) {
                byFilter.put(
                        filter,
                        Stream.concat(of(filter).stream(), Stream.of(added)).toList());
            }
        }
    }

    private void markOverlaps(ActiveSubscription added, SubjectFilter filter) {
        if (byName.size() > COMPARED_MAX) {
            hasUnknownOverlaps = true;
            return;
        }
        byFilter.forEachOverlap(filter, (other, subscriptions) -> {
            added.isOverlapped = true;
            subscriptions.forEach(one -> one.isOverlapped = true);
        });
    }

    /** Whether a message of this subscription may match another one too. Any thread. */
    boolean mayOverlap(ActiveSubscription subscribed) {
        return subscribed.isOverlapped || (hasUnknownOverlaps && !subscribed.isShared());
    }

    private List<ActiveSubscription> of(SubjectFilter filter) {
        return Objects.requireNonNullElse(byFilter.get(filter), List.of());
    }

    void remove(ActiveSubscription removed) {
        byName.remove(removed.name());
        removeFromPage(removed);
        shared.remove(removed);
        for (SubjectFilter filter : removed.filters) {
            List<ActiveSubscription> rest =
                    of(filter).stream().filter(one -> !one.equals(removed)).toList();
            if (rest.isEmpty()) {
                byFilter.remove(filter);
            } else {
                byFilter.put(filter, rest);
            }
        }
    }

    /**
     * The subscriptions that match and are not shared, always in the same order.
     *
     * @param isWanted gets each of them with its filter that matches
     */
    List<ActiveSubscription> matching(Subject subject, BiPredicate<ActiveSubscription, SubjectFilter> isWanted) {
        List<ActiveSubscription> found = new ArrayList<>(1);
        byFilter.forEachMatch(subject, (filter, subscriptions) -> {
            for (ActiveSubscription one : subscriptions) {
                if (!one.hides(subject) && isWanted.test(one, filter)) {
                    found.add(one);
                }
            }
        });
        return found;
    }
}
