package io.holdfast.node.request;

import io.holdfast.consensus.Refusal;
import io.holdfast.subject.InvalidSubjectException;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.subject.SubjectPaths;
import io.holdfast.v1.ResourceType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rules of {@link AccessControl} that only subjects have. A text that is no filter allows nothing, and nothing allows it. */
public final class SubjectAccess {
    /** In the filter of a permission, this token stands for the name of the user. */
    private static final String USER = "{user}";

    private SubjectAccess() {}

    /** @throws Refusal if the text cannot be the filter of a permission */
    public static void checkGranted(String filter) {
        // Otherwise the subjects of one user could be those of another:
        // user "a" with {user}-x, and user "a-x" with {user}.
        if (SubjectNames.filter(filter).tokens().stream()
                .anyMatch(token -> token.contains(USER) && !token.equals(USER))) {
            throw Refusal.invalid(
                    "write " + USER + " as a whole token, as in devices." + USER + ".>, not as in '" + filter + "'");
        }
    }

    /**
     * The filter of a permission for one user. The name is always one token and no wildcard, whatever characters it has.
     *
     * @param user null for any user
     */
    static String forUser(String granted, @Nullable String user) {
        return granted.contains(USER)
                ? granted.replace(USER, user == null ? "*" : SubjectPaths.token(user, false))
                : granted;
    }

    /** Whether the filter of a permission matches all subjects of the needed filter. */
    static boolean covers(String granted, String needed) {
        try {
            return SubjectFilter.parse(granted).covers(SubjectFilter.parse(needed));
        } catch (InvalidSubjectException e) {
            return false;
        }
    }

    /** Whether every user has it: to send a reply, and to subscribe to a client's inbox whose name the user knows. */
    static boolean isForReplies(Need need) {
        if (need.type() != ResourceType.RESOURCE_TYPE_SUBJECT || !covers(Subject.INBOX + ".>", need.name())) {
            return false;
        }
        List<String> head = SubjectFilter.parse(need.name()).head();
        return switch (need.action()) {
            case ACTION_PUBLISH -> true;
            case ACTION_CONSUME -> head.size() > 1 && !head.get(1).startsWith(Subject.NODE_INBOX);
            default -> false;
        };
    }
}
