package io.holdfast.node.log.producer;

import io.holdfast.node.log.LogServices;
import io.holdfast.node.request.NodeContext;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.PublishResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The logs of all nodes, as the router writes to them: in the node's own name. Any thread. A method may throw its refusal. */
public interface HomeLog {
    /** The time of one attempt. A leader that is cut off may never answer. */
    Duration ATTEMPT = Duration.ofSeconds(5);

    CompletableFuture<PublishResponse> publish(PublishRequest request);

    CompletableFuture<Long> newProducerId();

    static HomeLog of(NodeContext node, LogServices log) {
        return new HomeLog() {
            @Override
            public CompletableFuture<PublishResponse> publish(PublishRequest request) {
                return log.publish(node.ownRequest().withDeadline(ATTEMPT), request);
            }

            @Override
            public CompletableFuture<Long> newProducerId() {
                return log.newProducerId();
            }
        };
    }
}
