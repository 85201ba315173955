package io.holdfast.node.request;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.Namespaces;
import io.holdfast.consensus.metadata.Users;
import io.holdfast.consensus.topology.Namespace;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.record.DeadLetterTopics;
import io.holdfast.record.DeclaredNames;
import io.holdfast.record.QueuePurpose;
import io.holdfast.v1.Action;
import io.holdfast.v1.Binding;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.QueueDeclaration;
import io.holdfast.v1.TypedValue;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The rules of {@link AccessControl} for queues that belong to one user: those that are exclusive, or that the node names or makes for a
 * {@link QueuePurpose}. Owner and purpose are arguments of the declaration, so backups and exports have them.
 */
public final class QueueOwners {
    /** Begins the random names that a node chooses. No client can choose such a name. */
    public static final String RANDOM_PREFIX = "amq.gen-";

    /** See {@link QueuePurpose#TEMPORARY_TOPIC}. */
    private static final String TEMPORARY_TOPICS = "amq.direct";

    /** For subscriptions without a purpose: those that version 0.2 or RabbitMQ has stored, and deleted ones. */
    private static final Pattern UNMARKED_SUBSCRIPTION = Pattern.compile("jms-subscription:|stomp-subscription[-:]");

    /** Owns what a deleted queue has left. No user has this name. */
    private static final String NOBODY = Users.ROLE + Users.ADMINISTRATOR;

    private static final String OWNER = "holdfast-owner";
    private static final String PURPOSE = "holdfast-purpose";
    private static final String DEAD_LETTERS = DeadLetterTopics.name("", DeclaredNames.GROUP);

    private QueueOwners() {}

    /** Empty if the queue has no owner. */
    public static String of(QueueDeclaration queue) {
        return argument(queue, OWNER);
    }

    private static boolean isFor(QueueDeclaration queue, QueuePurpose purpose) {
        return argument(queue, PURPOSE).equals(purpose.name());
    }

    private static String argument(QueueDeclaration queue, String name) {
        return queue.getArgumentsOrDefault(name, TypedValue.getDefaultInstance())
                .getText()
                .toStringUtf8();
    }

    public static QueueDeclaration withOwner(QueueDeclaration queue, String user) {
        return with(queue, OWNER, user);
    }

    /** Replaces what the client may have put into the arguments. */
    public static QueueDeclaration withPurpose(QueueDeclaration queue, QueuePurpose purpose) {
        return purpose == QueuePurpose.QUEUE
                ? queue.toBuilder().removeArguments(PURPOSE).build()
                : with(queue, PURPOSE, purpose.name());
    }

    private static QueueDeclaration with(QueueDeclaration queue, String name, String text) {
        return queue.toBuilder()
                .putArguments(
                        name,
                        TypedValue.newBuilder()
                                .setText(ByteString.copyFromUtf8(text))
                                .build())
                .build();
    }

    /** Whether no client has chosen its name. Permissions cannot tell such names of different users apart. */
    public static boolean isGenerated(QueueDeclaration queue) {
        return queue.getName().startsWith(RANDOM_PREFIX) || isSubscription(queue);
    }

    private static boolean isSubscription(QueueDeclaration queue) {
        return isFor(queue, QueuePurpose.SUBSCRIPTION)
                || UNMARKED_SUBSCRIPTION.matcher(queue.getName()).lookingAt();
    }

    /** Whether the user who declares the queue becomes its owner. */
    public static boolean isPrivate(QueueDeclaration queue) {
        return queue.getExclusive() || isGenerated(queue);
    }

    /** The private queue whose messages or dead letters a need is about; null if there is none. */
    static @Nullable QueueDeclaration privateQueue(MetadataImage image, Need need) {
        QueueDeclaration temporary = need.temporaryQueue();
        if (temporary != null) {
            return isPrivate(temporary) ? temporary : null;
        }
        Namespaces all = image.namespaces();
        String topic = need.name();
        TopicRow row = image.topic(topic);
        DeclaredQueue source = topic.endsWith(DEAD_LETTERS)
                ? all.queueOf(topic.substring(0, topic.length() - DEAD_LETTERS.length()))
                : null;
        if (source != null && isGenerated(source.getDeclaration())) {
            // Letters can outlive their queue, and another user can then take its name.
            boolean areItsOwn =
                    row == null || row.getDeadLettersOf() == source.getLogged().getGroupId();
            return areItsOwn ? source.getDeclaration() : withOwner(source.getDeclaration(), NOBODY);
        }
        DeclaredQueue queue = all.queueOf(topic);
        DeclaredNames.QueueAddress named = need.queueName();
        if (queue == null && named != null) {
            queue = all.queue(named);
        }
        return queue == null && row != null ? leftBehind(topic) : ifGenerated(queue);
    }

    /** Stands for the deleted queue of a topic with a generated name; null for any other name. */
    private static @Nullable QueueDeclaration leftBehind(String topic) {
        DeclaredNames.QueueAddress address = DeclaredNames.queue(topic);
        QueueDeclaration former = QueueDeclaration.newBuilder()
                .setNamespace(address.namespace())
                .setName(address.name())
                .build();
        return isGenerated(former) ? withOwner(former, NOBODY) : null;
    }

    /** Why a user may not do what {@link #isReserved}. */
    static String refusal(QueueDeclaration queue, Need need) {
        return of(queue).equals(NOBODY)
                ? "ask an administrator for the permission on the exact name '" + need.name()
                        + "': this topic can have messages of another user's private queue"
                : "use a queue or a subscription id of your own: queue '" + queue.getName()
                        + "' belongs to another user";
    }

    /** A client can give an exclusive queue the name of any topic, and must not own that topic then. */
    private static @Nullable QueueDeclaration ifGenerated(@Nullable DeclaredQueue queue) {
        return queue != null && isGenerated(queue.getDeclaration()) ? queue.getDeclaration() : null;
    }

    /** Whether the action on a private queue is for the owner alone. */
    static boolean isReserved(QueueDeclaration queue, Action action) {
        return !of(queue).isEmpty()
                && switch (action) {
                    case ACTION_PUBLISH -> isSubscription(queue); // any other is an address for replies
                    case ACTION_CREATE -> !queue.getExclusive(); // its lock refuses, as clients expect
                    default -> true;
                };
    }

    /** Whether a binding would lead the messages of a temporary topic to anything but a queue of the topic's owner. */
    public static boolean leavesOwner(Namespace namespace, Binding binding) {
        DeclaredQueue topic = binding.getSource().equals(TEMPORARY_TOPICS) ? namespace.queue(binding.getKey()) : null;
        if (topic == null || !isFor(topic.getDeclaration(), QueuePurpose.TEMPORARY_TOPIC)) {
            return false;
        }
        DeclaredQueue reader = namespace.queue(binding.getQueue());
        return reader == null || !of(reader.getDeclaration()).equals(of(topic.getDeclaration()));
    }

    /** To read all that the queue is bound to. */
    static List<Need> toReadSources(Namespaces all, QueueDeclaration queue) {
        return Objects.requireNonNull(all.get(queue.getNamespace())).bindingsTo(queue.getName()).stream()
                .flatMap(binding -> ExchangeAccess.toReadSource(binding).stream())
                .distinct()
                .toList();
    }
}
