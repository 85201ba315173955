package io.holdfast.node;

import io.holdfast.node.config.ConfigException;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.config.Setting;
import io.holdfast.node.message.DeadLetterRoute;
import io.holdfast.node.request.NodeContext;
import java.util.List;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The foreign protocols of one node, in the order of their start. */
record ProtocolPlugins(List<ProtocolPlugin> all) {
    static ProtocolPlugins onClassPath() {
        return new ProtocolPlugins(
                ServiceLoader.load(ProtocolPlugin.class, ProtocolPlugin.class.getClassLoader()).stream()
                        .map(ServiceLoader.Provider::get)
                        .toList());
    }

    /** @throws ConfigException if the port of a missing protocol is set */
    void checkPorts(NodeConfig config) {
        for (Setting port : Setting.gatewayPorts()) {
            if (config.gatewayPort(port.gateway()) > 0
                    && all.stream().noneMatch(one -> one.ports().contains(port))) {
                throw new ConfigException("add io.holdfast:holdfast-protocols to the class path, or set " + port.key()
                        + " to 0: this node does not have the protocol");
            }
        }
    }

    List<String> grpcPackages() {
        return all.stream().flatMap(one -> one.grpcPackages().stream()).toList();
    }

    /** Without exchanges, dead letters go to the dead-letter topic of their group. */
    DeadLetterRoute deadLetterRoute(NodeContext node) {
        return all.stream()
                .flatMap(one -> Stream.ofNullable(one.deadLetterRoute(node)))
                .findFirst()
                .orElse((namespace, queue, exchange, routingKey, message, cause, attempts) ->
                        CompletableFuture.completedFuture(DeadLetterRoute.Result.UNROUTED));
    }
}
