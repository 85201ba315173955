package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.SubjectHomes;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.router.FallbackTopic;
import io.holdfast.node.subject.service.HomeAccess;
import io.holdfast.node.subject.service.HomeSubjects;
import io.holdfast.protocols.mqtt.session.client.Qos;
import io.holdfast.record.WallClock;
import io.holdfast.subject.SubjectFilter;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The topics from which some MQTT filters get messages: their homes, former homes, and the fallback topic. One thread at a time updates; any
 * thread asks.
 */
final class FollowedTopics {
    /** The caller matches its own filters. */
    private static final List<SubjectFilter> EVERYTHING = List.of(SubjectFilter.parse(">"));

    /** Homes are searched again when one of so many filters is gone. A search for each would take quadratic time. */
    private static final int FILTERS_PER_REMOVAL = 16;

    private final NodeContext node;
    private final Collection<SubjectFilter> filters;
    private final RequestContext context;
    private volatile HomeAccess access;

    /** The homes as of the last search, by the ids of their topics. */
    private Map<Long, HomeAccess.Claims> claimed = Map.of();

    private @Nullable MetadataImage searched;
    private boolean hasNewHomes;
    private int removals;

    /** By the id of the topic. */
    private final Map<Long, HomeSubjects> subjects = new ConcurrentHashMap<>();

    /** @param isNew whether the first update refuses a home by name that the user may not consume, instead of leaving it out */
    FollowedTopics(NodeContext node, RequestContext context, Collection<SubjectFilter> filters, boolean isNew) {
        this.filters = filters;
        this.node = node;
        this.context = context;
        access = new HomeAccess(node, context, filters, isNew);
    }

    /** The owner has added this filter to the collection. */
    void added(SubjectFilter filter) {
        hasNewHomes |= searched != null && !isCovered(filter, searched.homes());
    }

    /** Whether the last search has found all claims that concern the filter. */
    private boolean isCovered(SubjectFilter filter, SubjectHomes homes) {
        return homes.byName(filter.toString()) == null
                && homes.overlapping(filter).stream()
                        .allMatch(home -> claimed.containsKey(home.topic().getTopicId()))
                && homes.former().overlapping(filter).stream().allMatch(former -> {
                    HomeAccess.Claims claims = claimed.get(former.topicId());
                    return claims != null && claims.endedMs().containsKey(former.filter());
                });
    }

    /** The owner has removed a filter from the collection. A later update drops the homes that no other filter has. */
    void removed() {
        removals++;
    }

    /**
     * The topics by their ids. One that is no longer a home stays, because its last records may be unread.
     *
     * @throws Refusal if the user lacks a permission for a home by name, or has lost it
     */
    Map<Long, TopicRow> update(MetadataImage image) {
        if (searched == null
                || searched.homes() != image.homes()
                || searched.users() != image.users()
                || hasNewHomes
                || removals * FILTERS_PER_REMOVAL > filters.size()) {
            search(image);
        }
        searched = image;
        claimed.keySet().forEach(id -> subjects.computeIfAbsent(id, first -> new HomeSubjects(EVERYTHING)));
        subjects.keySet().removeIf(id -> image.topic(id) == null);
        Map<Long, TopicRow> topics = new TreeMap<>();
        long nowMs = WallClock.millis();
        subjects.forEach((id, ofTopic) -> {
            ofTopic.update(claimed.get(id), nowMs);
            topics.put(id, Objects.requireNonNull(image.topic(id)));
        });
        TopicRow fallback = FallbackTopic.of(image);
        if (fallback != null) {
            topics.put(fallback.getTopicId(), fallback);
        }
        return topics;
    }

    private void search(MetadataImage image) {
        if (removals > 0 && searched != null) {
            // By the earlier metadata, so that a home whose claim has just ended stays.
            access = new HomeAccess(node, context, filters, false);
            Set<Long> kept = access.claims(searched, id -> false, 0).keySet();
            subjects.keySet().removeIf(id -> claimed.containsKey(id) && !kept.contains(id));
        }
        claimed = access.claims(image, id -> false, 0);
        hasNewHomes = false;
        removals = 0;
    }

    /** Whether permissions on subjects open this stored message. */
    boolean has(long topicId, LiveMessage message, long appendMs) {
        return appendMs <= untilMs(topicId, message);
    }

    /** See {@link HomeSubjects#untilMs}. */
    long untilMs(long topicId, LiveMessage message) {
        if (isInFallback(message)) {
            return HomeSubjects.ALWAYS;
        }
        HomeSubjects ofTopic = subjects.get(topicId);
        return ofTopic == null ? HomeSubjects.NEVER : ofTopic.untilMs(message.subject());
    }

    /** Whether a live message that matches the filters comes from a log too. */
    boolean follows(LiveMessage message) {
        return message.home() != null
                && LoggedMessage.qos(message.record()) != Qos.AT_MOST_ONCE
                && (isInFallback(message) || access.follows(message));
    }

    /** The topic's own name is a home by name, like any other. */
    private static boolean isInFallback(LiveMessage message) {
        return FallbackTopic.NAME.equals(message.home())
                && !FallbackTopic.NAME.equals(message.subject().toString());
    }
}
