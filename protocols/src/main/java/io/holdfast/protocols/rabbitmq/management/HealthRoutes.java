package io.holdfast.protocols.rabbitmq.management;

import com.google.common.primitives.Ints;
import io.holdfast.node.gateway.JsonBodies;
import io.holdfast.node.gateway.JsonGateway.Response;
import io.holdfast.node.request.Errors;
import io.holdfast.v1.NodeStatus;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ObjectNode;

/** The health checks. One that fails answers 503 with its reason. */
final class HealthRoutes {
    private HealthRoutes() {}

    /** Passes if this node reaches a majority. Unlike RabbitMQ's check, it sends no message. */
    static CompletableFuture<Response> alive(ManagementCall call) {
        return VirtualHostRoutes.all(call)
                .thenCompose(found -> call.gateway()
                        .catalog()
                        .refreshed()
                        .handle((ok, failure) -> verdict(
                                failure == null ? "" : Errors.refusal(failure).message())));
    }

    static CompletableFuture<Response> ready(ManagementCall call) {
        return ClusterRoutes.describe(call, 0)
                .thenApply(cluster -> verdict(cluster.getNodesList().stream()
                        .filter(one -> one.getNode().getNodeId()
                                == call.gateway().catalog().nodeId())
                        .map(NodeStatus::getNotReady)
                        .findFirst()
                        .orElse("the node is not in the cluster")));
    }

    static CompletableFuture<Response> localAlarms(ManagementCall call) {
        return ClusterRoutes.describe(call, 0)
                .thenApply(cluster -> verdict(cluster.getFacts().getDiskFull() ? "the disk is full" : ""));
    }

    static CompletableFuture<Response> alarms(ManagementCall call) {
        return ClusterRoutes.allNodes(call)
                .thenApply(nodes -> verdict(nodes.stream()
                        .filter(node -> node.path("disk_free_alarm").asBoolean())
                        .map(node -> "the disk of " + node.path("name").asString() + " is full")
                        .collect(Collectors.joining(", "))));
    }

    /** Passes if all replicas work, so that one node may stop. */
    static CompletableFuture<Response> quorum(ManagementCall call) {
        return ClusterRoutes.describe(call, 0)
                .thenApply(cluster -> verdict(
                        cluster.getUnavailable().getCount()
                                                        + cluster.getUnderReplicated()
                                                                .getCount()
                                                == 0
                                        && cluster.getNodesList().stream()
                                                .allMatch(one -> one.getReachable()
                                                        && one.getNotReady().isEmpty())
                                ? ""
                                : "stop no node now: other nodes or replicas are missing or behind"));
    }

    static CompletableFuture<Response> port(ManagementCall call) {
        Integer port = Ints.tryParse(call.names().get(0));
        return listener(ClusterRoutes.listeners(call).containsValue(port), passed().put("port", port));
    }

    static CompletableFuture<Response> protocol(ManagementCall call) {
        String protocol = call.names().get(0);
        return listener(
                ClusterRoutes.listeners(call).containsKey(protocol.equals("amqp091") ? "amqp" : protocol),
                passed().put("protocol", protocol));
    }

    private static CompletableFuture<Response> listener(boolean isOpen, ObjectNode passed) {
        return CompletableFuture.completedFuture(
                isOpen ? JsonBodies.response(200, passed) : verdict("No active listener"));
    }

    private static ObjectNode passed() {
        return Json.object().put("status", "ok");
    }

    private static Response verdict(String problem) {
        return problem.isEmpty()
                ? JsonBodies.response(200, passed())
                : JsonBodies.response(503, Json.object().put("status", "failed").put("reason", problem));
    }
}
