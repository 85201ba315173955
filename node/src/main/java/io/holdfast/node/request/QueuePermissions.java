package io.holdfast.node.request;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.record.DeadLetterTopics;
import io.holdfast.record.DeclaredNames;
import io.holdfast.record.DeclaredNames.QueueAddress;
import io.holdfast.v1.Action;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.QueueDeclaration;
import io.holdfast.v1.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * What a permission on queues covers: a declared queue, the topic that it owns, its group there, and its dead letters. It never covers a
 * topic that was there first. Otherwise a declaration would open any topic to all who may use queues.
 */
public final class QueuePermissions {
    private QueuePermissions() {}

    /** The need for a resource that a client names as a permission does. Permissions on its topic cover a queue too. */
    public static Need named(Action action, ResourceType type, String resource) {
        QueueAddress queue = type == ResourceType.RESOURCE_TYPE_QUEUE ? DeclaredNames.address(resource) : null;
        if (queue == null) {
            return new Need(action, type, resource);
        }
        return queue.name().equals("*")
                ? ExchangeAccess.allQueues(action, queue.namespace())
                : Need.queue(action, DeclaredNames.topics(queue.namespace(), queue.name()), queue);
    }

    /** The need on a queue that can take the place of a need on a topic or a group; null if there is none. */
    static @Nullable Need inPlaceOf(MetadataImage image, Need need) {
        Need topic = need.type() == ResourceType.RESOURCE_TYPE_TOPIC ? need : need.topicOfGroup();
        QueueAddress queue = topic == null ? null : queueOf(image, topic);
        return queue == null
                ? null
                : new Need(
                        need.action(),
                        ResourceType.RESOURCE_TYPE_QUEUE,
                        DeclaredNames.exchange(queue.namespace(), queue.name()));
    }

    private static @Nullable QueueAddress queueOf(MetadataImage image, Need need) {
        if (TopicRole.ofName(need.name()) != TopicRole.ORDINARY) { // a node may create the topic later
            return null;
        }
        QueueDeclaration temporary = need.temporaryQueue();
        if (temporary != null) {
            return address(temporary);
        }
        TopicRow topic = image.topic(need.name());
        QueueAddress named = need.queueName();
        if (named != null) {
            DeclaredQueue queue = image.namespaces().queue(named);
            return topic == null || (queue != null && (!queue.hasLogged() || ownsTopic(queue))) ? named : null;
        }
        DeclaredQueue queue = image.namespaces().queueOf(need.name());
        if (queue == null || !ownsTopic(queue)) {
            queue = sourceOfLetters(image, need, topic);
        }
        return queue != null && ownsTopic(queue) ? address(queue.getDeclaration()) : null;
    }

    /** The topic does not exist before the first dead letter, and only a node may create it. */
    private static @Nullable DeclaredQueue sourceOfLetters(MetadataImage image, Need need, @Nullable TopicRow topic) {
        String source = DeadLetterTopics.topicOf(need.name());
        DeclaredQueue queue = source == null ? null : image.namespaces().queueOf(source);
        if (source == null || queue == null) {
            return null;
        }
        boolean areItsOwn = topic == null
                ? need.action() != Action.ACTION_CREATE
                        && need.name().equals(DeadLetterTopics.name(source, DeclaredNames.GROUP))
                : topic.getDeadLettersOf() == queue.getLogged().getGroupId();
        return areItsOwn ? queue : null;
    }

    private static boolean ownsTopic(DeclaredQueue queue) {
        return queue.getLogged().getOwnsTopic();
    }

    static QueueAddress address(QueueDeclaration queue) {
        return new QueueAddress(queue.getNamespace(), queue.getName());
    }
}
