package io.holdfast.node.subject.service;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.FormerHomes.FormerHome;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.SubjectHomes;
import io.holdfast.consensus.metadata.SubjectHomes.Home;
import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.Action;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/**
 * Decides which homes a subscriber follows. The router has checked its permission for the filters, which is enough for listed subjects. A
 * home by name is the topic itself, so it also needs the permission to consume the topic. Without it, a new subscription is refused, and one
 * that follows the topic ends. A topic that appears later is not followed then: the subscriber keeps getting its subject live.
 */
public final class HomeAccess {
    private static final String CALL = "Subscribe";

    private final NodeContext node;
    private final RequestContext context;
    private final Collection<SubjectFilter> filters;
    private final Set<Long> followedByName = new HashSet<>();
    private final boolean isNew;
    private boolean isFirst = true;

    /**
     * @param filters the subjects of which the topic is the home, for this subscriber
     * @param endedMs until when it was the home of others
     */
    public record Claims(TopicRow topic, List<SubjectFilter> filters, Map<SubjectFilter, Long> endedMs) {}

    /** @param isNew false if the subscriber continues after a position */
    public HomeAccess(NodeContext node, RequestContext context, Collection<SubjectFilter> filters, boolean isNew) {
        this.node = node;
        this.context = context;
        this.filters = filters;
        this.isNew = isNew;
    }

    List<SubjectFilter> filters() {
        return List.copyOf(filters);
    }

    /**
     * The homes and former homes to follow, by the id of their topic. One thread at a time.
     *
     * @param hasPosition whether the subscriber continues in the topic with this id
     * @param sinceMs without a position, a claim that has ended before this time does not count
     * @throws Refusal if a permission is missing
     */
    public Map<Long, Claims> claims(MetadataImage image, LongPredicate hasPosition, long sinceMs) {
        for (long id : followedByName) {
            TopicRow topic = image.topic(id);
            if (topic != null) {
                node.access().check(context, CALL, consuming(topic.getName()));
            }
        }
        Map<Long, Claims> claimed = new TreeMap<>();
        for (SubjectFilter filter : filters) {
            for (Home home : image.homes().overlapping(filter)) {
                TopicRow topic = home.topic();
                if (!home.isByName()) {
                    claimed.computeIfAbsent(topic.getTopicId(), id -> listed(topic));
                } else if (mayFollowByName(topic, hasPosition)) {
                    followedByName.add(topic.getTopicId());
                    claimed.computeIfAbsent(topic.getTopicId(), id -> listed(topic))
                            .filters
                            .add(filter);
                }
            }
            for (FormerHome former : formerHomes(image.homes(), filter)) {
                if (former.endedMs() > sinceMs || hasPosition.test(former.topicId())) {
                    claimed.computeIfAbsent(former.topicId(), id -> listed(Objects.requireNonNull(image.topic(id))))
                            .endedMs
                            .merge(former.filter(), former.endedMs(), Math::max);
                }
            }
        }
        isFirst = false;
        return claimed;
    }

    /** A topic also stops being a home when another one lists its name. */
    private List<FormerHome> formerHomes(SubjectHomes homes, SubjectFilter filter) {
        List<FormerHome> former = new ArrayList<>(homes.former().overlapping(filter));
        Home named = filter.isExact() ? homes.byName(filter.toString()) : null;
        if (named != null) {
            Home home = homes.overlapping(filter).get(0);
            if (!home.isByName() && node.access().may(context.principal(), consuming(filter.toString()))) {
                former.add(new FormerHome(
                        named.topic().getTopicId(), filter, home.topic().getClaimedMs()));
            }
        }
        return former;
    }

    private static Claims listed(TopicRow topic) {
        List<SubjectFilter> listed = new ArrayList<>();
        topic.getConfig().getSubjectsList().forEach(filter -> listed.add(SubjectFilter.parse(filter)));
        return new Claims(topic, listed, new HashMap<>());
    }

    private boolean mayFollowByName(TopicRow topic, LongPredicate hasPosition) {
        if (isFirst && (isNew || hasPosition.test(topic.getTopicId()))) {
            node.access().check(context, CALL, consuming(topic.getName()));
        }
        return node.access().may(context.principal(), consuming(topic.getName()));
    }

    private static Need consuming(String topic) {
        return Need.topic(Action.ACTION_CONSUME, topic);
    }

    /** Whether the subscriber gets this message from the log, even if this node does not know its home yet. Any thread. */
    public boolean follows(LiveMessage message) {
        String topic = message.home();
        if (topic == null) {
            return false;
        }
        if (!topic.equals(message.subject().toString())) {
            if (TopicRole.ofName(topic) == TopicRole.FALLBACK) {
                Home listing = node.state().image().homes().of(message.subject());
                return listing != null && listing.topic().getName().equals(topic);
            }
            return true; // the topic lists it
        }
        Home home = node.state().image().homes().of(message.subject());
        return (home != null && !home.isByName())
                || (filters.contains(SubjectFilter.of(message.subject()))
                        && node.access().may(context.principal(), consuming(topic)));
    }
}
