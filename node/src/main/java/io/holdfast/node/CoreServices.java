package io.holdfast.node;

import io.holdfast.node.consumer.ConsumerGroupServices;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.log.LogServices;
import io.holdfast.node.peer.NodeChannels;
import io.holdfast.node.queue.ImagePolicies;
import io.holdfast.node.queue.QueueServices;
import io.holdfast.node.request.ApiCalls;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.security.UserRates;
import io.holdfast.node.server.ApiServer;
import io.holdfast.node.subject.live.LiveBus;
import io.holdfast.node.subject.router.Router;

/**
 * The running parts of a node on which protocols build.
 *
 * @param gateway checks permissions, unlike the other parts. A codec gets only this one
 */
public record CoreServices(
        NodeContext node,
        GatewayContext gateway,
        LogServices log,
        ConsumerGroupServices consumerGroups,
        QueueServices queueGroups,
        ImagePolicies policies,

        Router router,
        LiveBus bus,
        UserRates rates,
        NodeChannels channels,
        ApiServer server) {
    /** The calls of the API. */
    public ApiCalls api() {
        return gateway.operations()::call;
    }
}
