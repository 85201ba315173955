package io.holdfast.protocols.rabbitmq.management;

import com.google.common.collect.Maps;
import io.holdfast.node.config.Setting;
import io.holdfast.node.gateway.JsonBodies;
import io.holdfast.node.gateway.JsonGateway.Response;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.Headers;
import io.holdfast.protocols.rabbitmq.RabbitMqVersion;
import io.holdfast.v1.Action;
import io.holdfast.v1.ClusterServiceGrpc;
import io.holdfast.v1.DescribeClusterRequest;
import io.holdfast.v1.DescribeClusterResponse;
import io.holdfast.v1.NodeStatus;
import io.holdfast.v1.QueueStatus;
import io.holdfast.v1.ResourceType;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The overview, the nodes, and the names of the cluster and the user. */
final class ClusterRoutes {
    private ClusterRoutes() {}

    static String nodeName(int id) {
        return "holdfast@node-" + id;
    }

    static CompletableFuture<Response> overview(ManagementCall call) {
        var queues = QueueRoutes.all(call, true);
        var exchanges = ExchangeRoutes.all(call);
        var rates = QueueRates.of(call, "");
        var connections = ClientRoutes.countIfKnown(call);
        return CompletableFuture.allOf(queues, exchanges, rates, connections).thenApply(ok -> {
            String node = nodeName(call.gateway().catalog().nodeId());
            ObjectNode overview = versions(call)
                    .put("management_version", RabbitMqVersion.REPORTED)
                    .put("cluster_name", call.gateway().catalog().clusterId())
                    .put("node", node);
            ObjectNode totals = overview.putObject("object_totals")
                    .put("queues", queues.join().size())
                    .put("exchanges", exchanges.join().size());
            if (queues.join().stream().allMatch(QueueStatus::hasCounts)) {
                totals.put(
                        "consumers",
                        queues.join().stream()
                                .mapToLong(one -> one.getCounts().getConsumers())
                                .sum());
            }
            connections.join().ifPresent(count -> totals.put("connections", count));
            rates.join().addTo(overview, queues.join());
            ArrayNode listeners = overview.putArray("listeners");
            listeners(call)
                    .forEach((protocol, port) -> listeners
                            .addObject()
                            .put("node", node)
                            .put("protocol", protocol)
                            .put("port", port));
            return new ListQuery(call).one(overview.set("queue_totals", QueueRoutes.messages(queues.join())));
        });
    }

    static ObjectNode versions(ManagementCall call) {
        return Json.object()
                .put("rabbitmq_version", RabbitMqVersion.REPORTED)
                .put("product_name", "Holdfast")
                .put("product_version", call.gateway().version());
    }

    /** The ports of this node, by RabbitMQ's names for their protocols. */
    static Map<String, Integer> listeners(ManagementCall call) {
        Map<String, Integer> ports = new TreeMap<>();
        call.gateway()
                .config()
                .gatewayPorts()
                .forEach((name, port) ->
                        ports.put(name.equals(Setting.LISTEN_RABBITMQ_HTTP_PORT.gateway()) ? "http" : name, port));
        return Maps.filterValues(ports, port -> port > 0);
    }

    static CompletableFuture<Response> name(ManagementCall call) {
        return CompletableFuture.completedFuture(JsonBodies.response(
                200, Json.object().put("name", call.gateway().catalog().clusterId())));
    }

    static CompletableFuture<Response> user(ManagementCall call) {
        ObjectNode user =
                Json.object().put("name", call.request().context().principal().name());
        boolean isAdministrator = call.gateway()
                .catalog()
                .actions(call.request().context(), ResourceType.RESOURCE_TYPE_CLUSTER, "")
                .contains(Action.ACTION_ALTER);
        user.putArray("tags")
                .add(isAdministrator ? "administrator" : call.mayDescribeCluster() ? "monitoring" : "management");
        return CompletableFuture.completedFuture(JsonBodies.response(200, user));
    }

    /** @param nodeId that answers; 0 for this one */
    static CompletableFuture<DescribeClusterResponse> describe(ManagementCall call, int nodeId) {
        return call.api(
                ClusterServiceGrpc.getDescribeClusterMethod(),
                DescribeClusterRequest.newBuilder().setNodeId(nodeId).build());
    }

    static CompletableFuture<List<ObjectNode>> allNodes(ManagementCall call) {
        return describe(call, 0)
                .thenCompose(cluster -> GrpcFutures.all(cluster.getNodesList().stream()
                        .map(one -> node(call, one))
                        .toList()));
    }

    private static CompletableFuture<ObjectNode> node(ManagementCall call, NodeStatus status) {
        int id = status.getNode().getNodeId();
        ObjectNode node =
                Json.object().put("name", nodeName(id)).put("type", "disc").put("running", status.getReachable());
        return !status.getReachable()
                ? CompletableFuture.completedFuture(node)
                : describe(call, id)
                        .thenApply(DescribeClusterResponse::getFacts)
                        .thenApply(facts -> node.put("disk_free", facts.getDiskFreeBytes())
                                .put("disk_free_alarm", facts.getDiskFull())
                                .put("uptime", Headers.millis(facts.getNow()) - Headers.millis(facts.getStarted())));
    }

    static CompletableFuture<Response> nodes(ManagementCall call) {
        return allNodes(call).thenApply(nodes -> new ListQuery(call).list(nodes, node -> node));
    }
}
