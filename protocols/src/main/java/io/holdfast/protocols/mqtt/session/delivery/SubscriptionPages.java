package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.internal.v1.StoredSubscriptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Divides the subscriptions of an MQTT session into pages, so that a change writes only a few of them.  Only on the thread of the session.
 */
final class SubscriptionPages {
    static final int PAGE_SUBSCRIPTIONS = 128;

    private static final int PAGE_BYTES = 32 << 10;

    private final Map<Integer, Page> pages = new HashMap<>(2);
    private final Set<Integer> changed = new HashSet<>(2);

    /** All pages before it are full. */
    private int firstWithRoom;

    private static final class Page {
        final List<ActiveSubscription> subscriptions = new ArrayList<>(1);
        int bytes;

        boolean isFull() {
            return subscriptions.size() >= PAGE_SUBSCRIPTIONS || bytes >= PAGE_BYTES;
        }
    }

    int withRoom() {
        while (page(firstWithRoom).isFull()) {
            firstWithRoom++;
        }
        return firstWithRoom;
    }

    private Page page(int number) {
        return pages.computeIfAbsent(number, first -> new Page());
    }

    List<ActiveSubscription> of(int number) {
        return page(number).subscriptions;
    }

    void add(ActiveSubscription added, int bytes) {
        Page page = page(added.page);
        page.subscriptions.add(added);
        page.bytes += bytes;
    }

    void remove(ActiveSubscription removed, int bytes) {
        Page page = page(removed.page);
        page.subscriptions.remove(removed);
        page.bytes -= bytes;
        firstWithRoom = Math.min(firstWithRoom, removed.page);
        changed(removed.page);
    }

    void changed(int number) {
        changed.add(number);
    }

    boolean hasChanges() {
        return !changed.isEmpty();
    }

    /** The pages that have changed since the last call, without the starts that the session has reached. */
    Map<Integer, StoredSubscriptions> takeChanges(Map<Long, List<Long>> positions) {
        Map<Integer, StoredSubscriptions> changes = new TreeMap<>();
        for (int number : changed) {
            StoredSubscriptions.Builder stored = StoredSubscriptions.newBuilder();
            for (ActiveSubscription one : of(number)) {
                one.reached(positions);
                if (one.isDenied) {
                    stored.addDenied(ActiveSubscription.toStored(one.options));
                } else {
                    stored.addSubscriptions(one.toStored());
                }
            }
            changes.put(number, stored.build());
        }
        changed.clear();
        return changes;
    }
}
