package io.holdfast.protocols.mqtt.session.delivery;

import com.google.common.collect.Maps;
import io.holdfast.internal.v1.StoredSubscription;
import io.holdfast.node.subject.router.RouterSubscription;
import io.holdfast.protocols.mqtt.session.client.ClientSubscription;
import io.holdfast.protocols.mqtt.session.client.Qos;
import io.holdfast.subject.PathFilter;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One subscription of an MQTT session. Only the thread of the session changes it; publishers' threads read its volatile fields. */
final class ActiveSubscription {
    /** Those that the user may consume. */
    final List<SubjectFilter> filters = new ArrayList<>(2);

    final List<RouterSubscription> live = new ArrayList<>(2);

    /** See {@link StoredSubscription#getStartsList}. By the id of the topic, and by partition. */
    Map<Long, List<Long>> starts = Map.of();

    /** See {@link SubscriptionPages}. */
    int page;

    /** The number of its last scan of retained messages; 0 if it has had none. */
    volatile long scan;

    /** Whether it only waits for its permission. See {@link SubscriptionTable#deny}. */
    boolean isDenied;

    long sinceMs;
    volatile ClientSubscription options;
    volatile @Nullable LoweredQos lowered;

    /** Whether it gets live messages. Set after its logs are followed: until then, a stored message would arrive in both ways. */
    volatile boolean isActive;

    /** Until then, it drops live messages, because {@link LiveOrder} does not know all older ones. Set before the client has its answer. */
    volatile boolean isConfirmed;

    /** Whether a message may match another subscription of the session too. */
    volatile boolean isOverlapped;

    /** One for each filter, if the subscription is shared. */
    volatile List<ShareMember> members = List.of();

    ActiveSubscription(ClientSubscription options, long sinceMs) {
        this.options = options;
        this.sinceMs = sinceMs;
    }

    static ActiveSubscription of(StoredSubscription stored) {
        ActiveSubscription subscribed = new ActiveSubscription(
                new ClientSubscription(
                        stored.getName(),
                        stored.getFiltersList().stream()
                                .map(SubjectFilter::parse)
                                .toList(),
                        stored.getGroup().isEmpty() ? null : stored.getGroup(),
                        Qos.of(stored.getQos()),
                        stored.getNoLocal(),
                        stored.getRetainAsPublished(),
                        ClientSubscription.SendRetained.NEVER,
                        stored.getId()),
                stored.getSinceMs());
        subscribed.starts = SessionOffsets.of(stored.getStartsList());
        subscribed.scan = stored.getScan();
        return subscribed;
    }

    StoredSubscription toStored() {
        StoredSubscription.Builder stored = toStored(options).toBuilder();
        LoweredQos owed = lowered;
        if (owed != null) {
            owed.addTo(stored);
        }
        return stored.setSinceMs(sinceMs)
                .setScan(page == 0 ? 0 : scan)
                .addAllStarts(SessionOffsets.toStored(starts))
                .build();
    }

    static StoredSubscription toStored(ClientSubscription options) {
        return StoredSubscription.newBuilder()
                .setName(options.name())
                .addAllFilters(options.filters().stream().map(Object::toString).toList())
                .setGroup(Objects.requireNonNullElse(options.group(), ""))
                .setQos(options.qos().level())
                .setNoLocal(options.noLocal())
                .setRetainAsPublished(options.retainAsPublished())
                .setId(options.id())
                .build();
    }

    String name() {
        return options.name();
    }

    boolean isShared() {
        return options.group() != null;
    }

    /** Whether the session reads logs for a subscription with these options. */
    static boolean readsLogs(ClientSubscription options) {
        return options.group() == null && options.qos() != Qos.AT_MOST_ONCE;
    }

    boolean readsLogs() {
        return readsLogs(options) || lowered != null;
    }

    Qos qosOf(LoggedMessage message) {
        LoweredQos owed = lowered;
        return owed != null && SessionOffsets.isBefore(message.place(), owed.ends()) ? owed.former() : options.qos();
    }

    /** See {@link PathFilter#hides}. */
    boolean hides(Subject subject) {
        return PathFilter.hides(options.filters().get(0), subject);
    }

    boolean matches(Subject subject) {
        return !hides(subject) && filters.stream().anyMatch(filter -> filter.matches(subject));
    }

    /** Whether it gets a record that matches its filters. */
    boolean takes(LoggedMessage logged, SessionConnection client) {
        return !SessionOffsets.isBefore(logged.place(), starts)
                && !(options.noLocal() && client.hasPublished(logged.message()));
    }

    /** Forgets the starts that the session has reached. */
    void reached(Map<Long, List<Long>> positions) {
        if (!starts.isEmpty()) {
            starts = Map.copyOf(Maps.filterEntries(
                    starts, start -> SessionOffsets.isBehind(positions.get(start.getKey()), start.getValue())));
        }
    }

    void close() {
        isActive = false;
        live.forEach(RouterSubscription::close);
        members.forEach(ShareMember::close);
    }
}
