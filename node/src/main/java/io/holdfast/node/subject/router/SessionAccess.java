package io.holdfast.node.subject.router;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.SubjectHomes.Home;
import io.holdfast.node.connection.ClientConnection;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.ConnectionMemory;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.Principal;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.security.UserRates;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.Action;
import io.holdfast.v1.ErrorReason;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The permissions of one session. A client that does not await its messages can be refused a million times a second, so only the first
 * refusals of each period go to the audit log. Any thread.
 */
final class SessionAccess {
    static final int AUDITED_PER_PERIOD_MAX = 10;

    private final AccessControl access;
    private final Supplier<RequestContext> contexts;
    private final IntSupplier periods;
    /** Guarded by this object, like {@link #audited}. */
    private int period;

    private int audited;

    /** @param periods the number of the current period */
    SessionAccess(AccessControl access, Supplier<RequestContext> contexts, IntSupplier periods) {
        this.access = access;
        this.contexts = contexts;
        this.periods = periods;
    }

    ConnectionMemory.Account connection() {
        return contexts.get().connection();
    }

    ClientConnection client() {
        return contexts.get().client();
    }

    /** @throws Refusal if the caller may not publish to the subject, or to its home by name */
    void checkPublish(Subject subject, @Nullable Home home) {
        if (access.isEnforced()) {
            check("PublishMessages", toPublish(subject, home));
        }
    }

    /** @throws Refusal if the caller may not publish to the topic. No client may publish to a system topic */
    void checkPublish(String topic) {
        check("Publish", List.of(Need.topic(Action.ACTION_PUBLISH, topic)));
    }

    /** Like {@link #checkPublish(Subject, Home)}, without a refusal. */
    boolean mayPublish(Subject subject, @Nullable Home home) {
        if (!access.isEnforced()) {
            return true;
        }
        Principal principal = contexts.get().principal();
        return toPublish(subject, home).stream().allMatch(need -> access.may(principal, need));
    }

    /** See {@link AccessControl#isOnlyForReplies}. */
    boolean isOnlyLive(Subject subject) {
        return subject.isInbox()
                && access.isOnlyForReplies(
                        contexts.get().principal(), Need.subject(Action.ACTION_PUBLISH, subject.toString()));
    }

    private static List<Need> toPublish(Subject subject, @Nullable Home home) {
        Need toSubject = Need.subject(Action.ACTION_PUBLISH, subject.toString());
        return home != null && home.isByName()
                ? List.of(
                        toSubject,
                        Need.topic(Action.ACTION_PUBLISH, home.topic().getName()))
                : List.of(toSubject);
    }

    /** @throws Refusal if the caller may not subscribe */
    void checkSubscribe(SubjectFilter filter) {
        if (access.isEnforced()) {
            check("Subscribe", List.of(Need.subject(Action.ACTION_CONSUME, filter.toString())));
        }
    }

    /** Whether the caller may get the records of the topic that has this filter as its name, now or later. */
    boolean mayReadByName(SubjectFilter filter) {
        return filter.isExact()
                && access.may(contexts.get().principal(), Need.topic(Action.ACTION_CONSUME, filter.toString()));
    }

    /** Whether the caller's credentials still hold. */
    boolean isProven() {
        return contexts.get().caller().isProven().getAsBoolean();
    }

    /** The caller, if the caller is a user with rate limits. */
    @Nullable
    Principal limited(UserRates rates) {
        Principal principal = access.isEnforced() ? contexts.get().principal() : null;
        return principal != null && rates.hasLimits(principal) ? principal : null;
    }

    private void check(String call, List<Need> needs) {
        RequestContext context = contexts.get();
        if (mayAudit()) {
            try {
                access.check(context, call, needs);
                return;
            } catch (Refusal refusal) {
                countAudited();
                throw refusal;
            }
        }
        access.checkKnown(context.caller());
        for (Need need : needs) {
            if (!access.may(context.principal(), need)) {
                throw Refusal.of(
                        ErrorReason.ERROR_REASON_PERMISSION_DENIED,
                        access.decide(context.principal(), need).reason());
            }
        }
    }

    private synchronized boolean mayAudit() {
        int now = periods.getAsInt();
        if (now != period) {
            period = now;
            audited = 0;
        }
        return audited < AUDITED_PER_PERIOD_MAX;
    }

    private synchronized void countAudited() {
        audited++;
    }
}
