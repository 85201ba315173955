package io.holdfast.node.request;

import io.holdfast.subject.InvalidSubjectException;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.ResourceType;
import java.util.List;

/** The rules of {@link AccessControl} that only subjects have. A text that is no filter allows nothing, and nothing allows it. */
final class SubjectAccess {
    private SubjectAccess() {}

    /** Whether the filter of a permission matches all subjects of the needed filter. */
    static boolean covers(String granted, String needed) {
        try {
            return SubjectFilter.parse(granted).covers(SubjectFilter.parse(needed));
        } catch (InvalidSubjectException e) {
            return false;
        }
    }

    /** Whether every user has it: to send a reply, and to subscribe to an inbox whose name the user knows. */
    static boolean isForReplies(Need need) {
        if (need.type() != ResourceType.RESOURCE_TYPE_SUBJECT || !covers(Subject.INBOX + ".>", need.name())) {
            return false;
        }
        List<String> head = SubjectFilter.parse(need.name()).head();
        return switch (need.action()) {
            case ACTION_PUBLISH -> true;
            case ACTION_CONSUME -> head.size() > 1;
            default -> false;
        };
    }
}
