package io.holdfast.node.request;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.record.DeclaredNames;
import io.holdfast.record.ProjectNames;
import io.holdfast.v1.DeclaredQueue;

/** The names that users of AMQP, STOMP and Pub/Sub gave to what is stored under another name. Empty where that does not apply. */
public final class DisplayNames {
    private DisplayNames() {}

    public static String of(MetadataImage image, GroupRow group) {
        DeclaredQueue queue = image.namespaces().queueOf(group);
        return queue != null
                ? of(queue)
                : of(group.getEntry().getId(), group.getEntry().getProject(), ProjectNames.PLAIN);
    }

    public static String of(MetadataImage image, TopicRow topic) {
        DeclaredQueue queue = image.namespaces().queueOf(topic.getName());
        String name = queue != null
                ? of(queue)
                : of(topic.getEntry().getId(), topic.getEntry().getProject(), ProjectNames.PLAIN);
        return name.equals(topic.getName()) ? "" : name;
    }

    private static String of(DeclaredQueue queue) {
        return of(queue.getDeclaration().getName(), queue.getDeclaration().getNamespace(), DeclaredNames.ROOT);
    }

    private static String of(String name, String scope, String defaultScope) {
        return name.isEmpty() || scope.equals(defaultScope) ? name : name + " (" + scope + ")";
    }
}
