package io.holdfast.node.request;

import io.holdfast.record.DeclaredNames;
import io.holdfast.v1.Action;
import io.holdfast.v1.QueueDeclaration;
import io.holdfast.v1.ResourceType;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Something that a principal must be permitted to do.
 *
 * @param name of the resource; empty for the cluster. A name that ends with {@code *} stands for all names with this prefix. For subjects, a filter
 * @param temporaryQueue null unless the name stands for such a queue, which has no topic
 * @param queueName null unless a client has named a queue. The name of a topic has only the beginning of a long one
 * @param topicOfGroup null unless the group can be that of a declared queue, which all have one name
 */
public record Need(
        Action action,
        ResourceType type,
        String name,
        @Nullable QueueDeclaration temporaryQueue,
        DeclaredNames.@Nullable QueueAddress queueName,
        @Nullable Need topicOfGroup) {
    public Need(Action action, ResourceType type, String name) {
        this(action, type, name, null, null, null);
    }

    public static Need topic(Action action, String name) {
        return new Need(action, ResourceType.RESOURCE_TYPE_TOPIC, name);
    }

    public static Need group(Action action, String name) {
        return new Need(action, ResourceType.RESOURCE_TYPE_GROUP, name);
    }

    /** For a queue group. A permission on the queue of the topic can cover it. */
    public static Need group(Action action, String name, Need topic) {
        return new Need(
                action,
                ResourceType.RESOURCE_TYPE_GROUP,
                name,
                null,
                null,
                name.equals(DeclaredNames.GROUP) ? topic : null);
    }

    static Need queue(Action action, String topic, DeclaredNames.QueueAddress queue) {
        return new Need(action, ResourceType.RESOURCE_TYPE_TOPIC, topic, null, queue, null);
    }

    public static Need producer(Action action, String name) {
        return new Need(action, ResourceType.RESOURCE_TYPE_PRODUCER, name);
    }

    /** One permission must cover the whole filter. */
    public static Need subject(Action action, String filter) {
        return new Need(action, ResourceType.RESOURCE_TYPE_SUBJECT, filter);
    }

    public static Need cluster(Action action) {
        return new Need(action, ResourceType.RESOURCE_TYPE_CLUSTER, "");
    }

    /** Whether it changes the cluster. Reading and writing records is not administrative. */
    public boolean isAdministrative() {
        return switch (action) {
            case ACTION_CREATE, ACTION_ALTER, ACTION_DELETE, ACTION_OPERATE -> true;
            default -> false;
        };
    }

    /** For the refusal of a request, which may need several permissions. */
    Map<String, String> facts() {
        return Map.of("resource_type", type.name().substring("RESOURCE_TYPE_".length()));
    }

    /** For messages to people, such as {@code publish to topic 'orders'}. */
    @Override
    public String toString() {
        String verb = action.name().substring("ACTION_".length()).toLowerCase(Locale.ROOT);
        return switch (type) {
            case RESOURCE_TYPE_TOPIC -> verb + " topic '" + name + "'";
            case RESOURCE_TYPE_GROUP -> verb + " group '" + name + "'";
            case RESOURCE_TYPE_PRODUCER -> verb + " as producer '" + name + "'";
            case RESOURCE_TYPE_SUBJECT -> verb + " subject '" + name + "'";
            case RESOURCE_TYPE_EXCHANGE -> verb + " exchange '" + name + "'";
            case RESOURCE_TYPE_QUEUE -> verb + " queue '" + name + "'";
            default -> verb + " the cluster";
        };
    }
}
