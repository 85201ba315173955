package io.holdfast.consensus.metadata;

import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.EndedClaim;
import io.holdfast.internal.v1.MetadataResult;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.ErrorReason;
import java.util.ArrayList;
import java.util.List;

/** Decides whether a topic can list subjects beside the other topics. The metadata group decides, so one of two racing claims fails. */
public final class SubjectClaims {
    /** Of all topics together. Every node holds them in memory. */
    public static final int FILTERS_MAX = 10_000;

    /** Of one topic. It forgets the oldest ones. */
    public static final int ENDED_MAX = 200;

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

    /** Notes in a changed topic which claims have begun or ended. */
    static TopicRow recorded(TopicRow topic, List<String> listedBefore, List<EndedClaim> restored, long nowMs) {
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
                .addAllEndedClaims(ended.subList(Math.max(0, ended.size() - ENDED_MAX), ended.size()))
                .build();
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
