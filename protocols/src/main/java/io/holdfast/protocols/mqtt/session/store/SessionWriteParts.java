package io.holdfast.protocols.mqtt.session.store;

import com.google.common.collect.Lists;
import io.holdfast.internal.v1.SessionQuota;
import io.holdfast.internal.v1.SessionRestore;
import io.holdfast.internal.v1.SessionRow;
import io.holdfast.internal.v1.SessionSave;
import io.holdfast.internal.v1.SubscriptionPage;
import java.util.ArrayList;
import java.util.List;

/** Divides a write of many MQTT subscriptions into parts that each fit into a Raft entry. */
final class SessionWriteParts {
    /** More than an operation needs besides its content: for the client id, and a few numbers. */
    private static final int ENVELOPE_BYTES = 2 << 10;

    private static final int FIELD_BYTES = 8;

    private SessionWriteParts() {}

    /** The progress comes last, because it lacks the positions of the subscriptions that the pages remove. */
    static List<SessionSave> of(SessionSave save, int bytesMax) {
        SessionSave rest = save.toBuilder().clearPages().build();
        List<SessionSave> parts = new ArrayList<>();
        for (List<SubscriptionPage> pages : divide(save.getPagesList(), rest.getSerializedSize(), bytesMax)) {
            // Until the last part, another page may still have a shared subscription.
            SessionSave.Builder part = parts.isEmpty()
                    ? rest.toBuilder()
                    : SessionSave.newBuilder().setShares(true);
            parts.add(part.addAllPages(pages).build());
        }
        return Lists.reverse(parts);
    }

    static List<SessionRestore> of(SessionRow row, SessionQuota quota, int bytesMax) {
        SessionRow rest = row.toBuilder().clearPages().build();
        List<SessionRestore> parts = new ArrayList<>();
        int missing = row.getPagesCount();
        for (List<SubscriptionPage> pages : divide(row.getPagesList(), rest.getSerializedSize(), bytesMax)) {
            missing -= pages.size();
            SessionRow.Builder part =
                    parts.isEmpty() ? rest.toBuilder() : SessionRow.newBuilder().setClientId(row.getClientId());
            parts.add(SessionRestore.newBuilder()
                    .setRow(part.addAllPages(pages).setMissingPages(missing))
                    .setQuota(quota)
                    .setContinues(!parts.isEmpty())
                    .build());
        }
        return parts;
    }

    /** The first list leaves room for {@code restBytes}, and can be empty. */
    private static List<List<SubscriptionPage>> divide(List<SubscriptionPage> pages, int restBytes, int bytesMax) {
        List<List<SubscriptionPage>> lists = new ArrayList<>();
        int from = 0;
        int bytes = restBytes;
        for (int i = 0; i < pages.size(); i++) {
            int size = pages.get(i).getSerializedSize() + FIELD_BYTES;
            if (bytes + size > bytesMax - ENVELOPE_BYTES) {
                lists.add(pages.subList(from, i));
                from = i;
                bytes = 0;
            }
            bytes += size;
        }
        lists.add(pages.subList(from, pages.size()));
        return lists;
    }
}
