package io.holdfast.client.grpc;

import io.holdfast.client.Engine;
import io.holdfast.client.EngineFinding;
import io.holdfast.client.EnginePlan;
import io.holdfast.client.EngineStatus;
import io.holdfast.v1.DescribeEngineResponse;
import io.holdfast.v1.SetEngineResponse;

/** Messages about the engine of partitions. */
public final class EngineMessages {
    private EngineMessages() {}

    public static EngineStatus status(DescribeEngineResponse response) {
        return new EngineStatus(
                fromProto(response.getEngine()),
                response.getPartitions(),
                response.getLeft().getCount(),
                response.getWaitsForList().stream().map(EngineMessages::finding).toList(),
                response.getStuck(),
                response.hasOutgrown() ? finding(response.getOutgrown()) : null,
                response.getNodesList().stream()
                        .map(node -> new EngineStatus.NodeLoad(
                                node.getNodeId(),
                                node.getRatisReplicas(),
                                node.getSharedReplicas(),
                                node.getBusyReplicas(),
                                node.getOpenMax()))
                        .toList());
    }

    public static EnginePlan plan(SetEngineResponse response) {
        return new EnginePlan(
                fromProto(response.getBefore()),
                response.getPartitions(),
                response.getEffectsList(),
                response.getObstaclesList().stream()
                        .map(EngineMessages::finding)
                        .toList());
    }

    public static io.holdfast.v1.Engine toProto(Engine engine) {
        return io.holdfast.v1.Engine.valueOf("ENGINE_" + engine);
    }

    private static Engine fromProto(io.holdfast.v1.Engine engine) {
        return engine == io.holdfast.v1.Engine.ENGINE_SHARED ? Engine.SHARED : Engine.RATIS;
    }

    private static EngineFinding finding(io.holdfast.v1.EngineFinding finding) {
        return new EngineFinding(finding.getProblem(), finding.getAdvice());
    }
}
