package io.holdfast.node.admin;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.SubjectNames;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.Action;
import io.holdfast.v1.TopicConfig;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Checks which subject filters a topic can list, and who may add them. Each check throws a {@link Refusal}. */
final class TopicSubjects {
    /** The buckets and the advisories of JetStream. */
    private static final List<String> STREAM_PREFIXES = List.of("$KV.", "$O.", "$JS.EVENT.");

    private TopicSubjects() {}

    /** Does not look at other topics; see {@link io.holdfast.consensus.metadata.SubjectClaims}. */
    static void checkFilters(TopicConfig config, boolean holdsDeadLetters) {
        List<String> texts = config.getSubjectsList();
        if (holdsDeadLetters && !texts.isEmpty()) {
            throw Refusal.invalid("list the subjects in another topic: this one holds dead letters");
        }
        Set<SubjectFilter> seen = new HashSet<>();
        for (SubjectFilter filter : SubjectNames.filters(texts)) {
            List<String> head = filter.head();
            if (head.isEmpty()) {
                throw Refusal.invalid("begin each filter of a topic with a name, such as orders.>: '" + filter
                        + "' begins with a wildcard");
            }
            boolean isOfStream = config.hasStream() && STREAM_PREFIXES.stream().anyMatch(filter.toString()::startsWith);
            if (head.get(0).equals(Subject.INBOX) || (head.get(0).startsWith("$") && !isOfStream)) {
                throw Refusal.invalid("choose another filter than '" + filter
                        + "': no topic stores subjects whose first token is " + Subject.INBOX + " or begins with $");
            }
            if (!seen.add(filter)) {
                throw Refusal.invalid("list the filter '" + filter + "' only once");
            }
        }
    }

    /** The caller needs CREATE on each filter that no earlier filter of the topic covers. */
    static void checkAccess(
            AccessControl access, RequestContext context, String call, List<String> before, List<String> after) {
        List<SubjectFilter> held = SubjectNames.filters(before);
        List<Need> needs = SubjectNames.filters(after).stream()
                .filter(filter -> held.stream().noneMatch(one -> one.covers(filter)))
                .map(filter -> Need.subject(Action.ACTION_CREATE, filter.toString()))
                .toList();
        if (!needs.isEmpty()) {
            access.check(context, call, needs);
        }
    }
}
