package io.holdfast.node.gateway.kafka.wire;

import com.google.common.collect.Lists;
import com.google.common.net.HostAndPort;
import io.holdfast.node.gateway.NodeView;
import io.holdfast.node.peer.GrpcFutures;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.jspecify.annotations.Nullable;

/** Builds the responses to Kafka's FindCoordinator, for groups and for transactions. */
public final class FindCoordinatorResponses {
    public static final byte OF_GROUP = 0;
    public static final byte OF_TRANSACTION = 1;

    /** How many keys of a request are looked up at a time. A request can name very many, and each can need a call to another node. */
    static final int SEARCHES_MAX = 32;

    private static final short SEVERAL_KEYS = 4;

    private FindCoordinatorResponses() {}

    /** @param find the coordinator for a key; does not fail */
    public static CompletableFuture<FindCoordinatorResponseData> answer(
            FindCoordinatorRequestData request, short version, Function<String, CompletableFuture<Coordinator>> find) {
        List<String> keys = version >= SEVERAL_KEYS ? request.coordinatorKeys() : List.of(request.key());
        List<Coordinator> all = new ArrayList<>();
        CompletableFuture<Boolean> done = CompletableFuture.completedFuture(true);
        for (List<String> some : Lists.partition(keys, SEARCHES_MAX)) {
            done = done.thenCompose(ok -> GrpcFutures.all(some.stream()
                            .map(key -> find.apply(key).thenApply(found -> found.setKey(key)))
                            .toList()))
                    .thenApply(all::addAll);
        }
        return done.thenApply(ok -> {
            FindCoordinatorResponseData response = new FindCoordinatorResponseData();
            if (version >= SEVERAL_KEYS) {
                return response.setCoordinators(all);
            }
            Coordinator only = all.get(0);
            return response.setNodeId(only.nodeId())
                    .setHost(only.host())
                    .setPort(only.port())
                    .setErrorCode(only.errorCode())
                    .setErrorMessage(only.errorMessage());
        });
    }

    /** Has an error if there is no node, or it does not serve Kafka's clients. */
    public static Coordinator at(@Nullable NodeView node) {
        if (node == null || node.kafkaAddress().isEmpty()) {
            return none(KafkaErrors.COORDINATOR_NOT_AVAILABLE);
        }
        HostAndPort address = HostAndPort.fromString(node.kafkaAddress());
        return new Coordinator().setNodeId(node.id()).setHost(address.getHost()).setPort(address.getPort());
    }

    public static Coordinator none(short error) {
        return new Coordinator().setNodeId(-1).setHost("").setPort(-1).setErrorCode(error);
    }
}
