package io.holdfast.consensus.metadata;

import com.google.common.collect.Lists;
import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.EndedClaim;
import io.holdfast.internal.v1.MetadataResult;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.subject.FilterMap;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.ErrorReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;

/** Decides whether a topic can list subjects beside the other topics. The metadata group decides, so one of two racing claims fails. */
public final class SubjectClaims {
    /** Of all topics together. Every node holds them in memory. */
    public static final int FILTERS_MAX = 10_000;

    /** Of one topic: the filters that it has stopped listing, and that none of its later filters covers. */
    public static final int ENDED_MAX = 2_000;

    /** A topic keeps so many of its latest ended claims, even if they are covered. Below feature level 4, it keeps no others. */
    private static final int RECENT_ENDED = 200;

    private SubjectClaims() {}

    /**
     * @param filters valid ones, which replace those that the topic lists
     * @throws Refusal SUBJECT_CLAIMED if another topic lists one of their subjects; INVALID_REQUEST if the cluster would have too many
     */
    public static void check(MetadataImage image, String topic, List<String> filters) {
        SubjectHomes homes = image.section(Topics.class).homes();
        List<String> before = homes.filtersOf(topic);
        if (filters.isEmpty() || filters.equals(before)) {
            return;
        }
        for (String filter : filters) {
            homes.forEachOverlap(SubjectFilter.parse(filter), (theirs, other) -> {
                if (!other.equals(topic)) {
                    throw Refusal.of(
                            ErrorReason.ERROR_REASON_SUBJECT_CLAIMED,
                            "choose other subjects, or remove them from topic '" + other + "' first: its filter '"
                                    + theirs + "' overlaps '" + filter + "'");
                }
            });
        }
        if (homes.filterCount() - before.size() + filters.size() > FILTERS_MAX) {
            throw Refusal.invalid("list subjects with fewer filters, such as orders.>: all topics together may have "
                    + FILTERS_MAX + " filters");
        }
    }

    /** @throws Refusal QUOTA_EXCEEDED if the topic could not remember these filters when they end. A mirror does not ask */
    public static void checkRemembered(MetadataImage image, TopicRow topic, List<String> filters) {
        if (image.supports(FeatureLevel.FOURTH)
                && !topic.getConfig().getSubjectsList().containsAll(filters)
                && topic.getEndedClaimsCount() + topic.getConfig().getSubjectsCount() + filters.size() > ENDED_MAX) {
            TopicRow changed = topic.toBuilder()
                    .setConfig(topic.getConfig().toBuilder().clearSubjects().addAllSubjects(filters))
                    .build();
            if (recorded(image, changed, topic.getConfig().getSubjectsList(), List.of(), 0)
                                    .getEndedClaimsCount()
                            + filters.size()
                    > ENDED_MAX) {
                throw Refusal.of(
                        ErrorReason.ERROR_REASON_QUOTA_EXCEEDED,
                        "list a filter with a wildcard that covers the former subjects of '" + topic.getName()
                                + "', or use another topic: absent subscribers need them, and a topic can remember "
                                + ENDED_MAX);
            }
        }
    }

    /** Notes in a changed topic which claims have begun or ended. */
    static TopicRow recorded(
            MetadataImage image, TopicRow topic, List<String> listedBefore, List<EndedClaim> restored, long nowMs) {
        List<String> listed = topic.getConfig().getSubjectsList();
        List<EndedClaim> ended = new ArrayList<>(restored);
        ended.addAll(topic.getEndedClaimsList());
        listedBefore.stream()
                .filter(filter -> !listed.contains(filter))
                .forEach(filter -> ended.add(EndedClaim.newBuilder()
                        .setFilter(filter)
                        .setEndedMs(nowMs)
                        .build()));
        return topic.toBuilder()
                .setClaimedMs(listedBefore.containsAll(listed) ? topic.getClaimedMs() : nowMs)
                .clearEndedClaims()
                .addAllEndedClaims(
                        image.supports(FeatureLevel.FOURTH)
                                ? needed(ended, listed)
                                : ended.subList(Math.max(0, ended.size() - RECENT_ENDED), ended.size()))
                .build();
    }

    /** A claim opens the records before its end, so a wider or later one can replace it. */
    private static List<EndedClaim> needed(List<EndedClaim> ended, List<String> listed) {
        FilterMap<Long> latestEnds = new FilterMap<>();
        listed.forEach(filter -> latestEnds.put(SubjectFilter.parse(filter), Long.MAX_VALUE));
        List<EndedClaim> needed = new ArrayList<>();
        for (EndedClaim claim : Lists.reverse(ended)) {
            SubjectFilter filter = SubjectFilter.parse(claim.getFilter());
            if (needed.size() < RECENT_ENDED || !isCovered(filter, claim.getEndedMs(), latestEnds)) {
                needed.add(claim);
                latestEnds.put(
                        filter, Math.max(claim.getEndedMs(), Objects.requireNonNullElse(latestEnds.get(filter), 0L)));
            }
        }
        return Lists.reverse(needed);
    }

    private static boolean isCovered(SubjectFilter filter, long endedMs, FilterMap<Long> latestEnds) {
        AtomicBoolean isCovered = new AtomicBoolean();
        latestEnds.forEachOverlap(
                filter,
                (other, otherEndMs) -> isCovered.compareAndSet(false, otherEndMs >= endedMs && other.covers(filter)));
        return isCovered.get();
    }

    /** Whether {@link #check} refuses a command. If so, the reply says why. */
    static boolean refuses(MetadataImage image, String topic, List<String> filters, CommandContext context) {
        try {
            check(image, topic, filters);
            return false;
        } catch (Refusal e) {
            context.refuse(e.message());
            if (e.reason() == ErrorReason.ERROR_REASON_SUBJECT_CLAIMED) {
                context.refuse(MetadataResult.METADATA_RESULT_SUBJECT_CLAIMED);
            }
            return true;
        }
    }
}
