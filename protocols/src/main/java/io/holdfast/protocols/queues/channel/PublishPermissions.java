package io.holdfast.protocols.queues.channel;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.SubjectHomes.Home;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.MessageProperty;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.ExchangeAccess;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.subject.router.TopicSender;
import io.holdfast.subject.Subject;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks where one AMQP or STOMP channel may publish. It remembers recent permissions until the metadata change, or the router's period ends.
 * One thread at a time.
 */
final class PublishPermissions {
    private static final String CALL = "PublishToExchange";
    private static final int REMEMBERED_MAX = 256;

    private final BrokerContext parts;
    private final AccessControl access;
    private final Supplier<RequestContext> contexts;
    private final TopicSender subjects;
    private final String namespace;

    /** Each is an {@link Address} or a {@link Subject}. */
    private final Set<Object> permitted = new HashSet<>();

    private @Nullable Object image;
    private int period;

    /** @param key empty, unless the exchange is the default one or that of subjects */
    private record Address(String exchange, String key) {}

    PublishPermissions(BrokerContext parts, Supplier<RequestContext> contexts, TopicSender subjects, String namespace) {
        this.parts = parts;
        this.access = parts.node().access();
        this.contexts = contexts;
        this.subjects = subjects;
        this.namespace = namespace;
    }

    /**
     * @param keys without those of inboxes, to which each user may reply
     * @throws Refusal if the caller lacks a permission, or names another user as the sender
     */
    void check(BrokerMessage message, List<String> keys) {
        if (!access.isEnforced()) {
            return;
        }
        forgetIfOutdated();
        if (keys.isEmpty()) {
            access.checkKnown(contexts.get().caller());
        }
        boolean hasSubjects = ExchangeAccess.isOfSubjects(namespace, message.exchange());
        for (String key : hasSubjects || message.exchange().isEmpty() ? keys : List.of("")) {
            Address address = new Address(message.exchange(), key);
            if (!permitted.contains(address)) {
                access.check(contexts.get(), CALL, ExchangeAccess.toPublish(namespace, address.exchange, key));
                if (hasSubjects) {
                    access.check(contexts.get(), CALL, ExchangeAccess.toUseKey(key));
                }
                remember(address);
            }
        }
        String claimed = message.properties().text(MessageProperty.USER_ID);
        String user = claimed == null ? null : contexts.get().principal().name();
        if (claimed != null && !claimed.equals(user)) {
            throw Refusal.invalid(
                    "user_id property set to '" + claimed + "' but authenticated user was '" + user + "'");
        }
    }

    /** Whether the caller could have sent a message with this key to the exchange of subjects. Follows {@link #check}. */
    boolean mayUseKey(String key) {
        return !access.isEnforced()
                || permitted.contains(new Address(ExchangeAccess.SUBJECTS, key))
                || access.may(contexts.get().principal(), ExchangeAccess.toUseKey(key));
    }

    /**
     * Whether the caller may publish to a subject. Follows {@link #check}.
     *
     * @param insists whether to refuse instead of returning false
     */
    boolean allow(Subject subject, @Nullable Home home, boolean insists) {
        if (!access.isEnforced() || permitted.contains(subject)) {
            return true;
        }
        if (insists) {
            subjects.checkPublish(subject, home);
        } else if (!subjects.mayPublish(subject, home)) {
            return false;
        }
        remember(subject);
        return true;
    }

    private void forgetIfOutdated() {
        Object now = parts.node().state().image();
        if (image != now || period != parts.router().period()) {
            image = now;
            period = parts.router().period();
            permitted.clear();
        }
    }

    private void remember(Object permit) {
        if (permitted.size() == REMEMBERED_MAX) {
            permitted.clear();
        }
        permitted.add(permit);
    }
}
