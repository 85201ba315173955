package io.holdfast.node.gateway.kafka.topic;

import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.SystemTopics;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.ResourceType;
import java.util.stream.Stream;

/** The topics that lists show to a client: those that it may see, without the cluster's own. */
final class VisibleTopics {
    private VisibleTopics() {}

    static Stream<TopicRow> of(NodeContext node, RequestContext context) {
        return node.state().image().topics().values().stream().filter(topic -> has(node, context, topic.getName()));
    }

    static boolean has(NodeContext node, RequestContext context, String topic) {
        return !SystemTopics.isSystem(topic)
                && node.access().maySee(context.principal(), ResourceType.RESOURCE_TYPE_TOPIC, topic);
    }
}
