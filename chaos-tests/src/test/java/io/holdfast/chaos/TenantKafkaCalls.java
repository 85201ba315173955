package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.holdfast.chaos.TenantTable.Answer;
import io.holdfast.node.gateway.kafka.wire.KafkaApi;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Struct;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Sends the rows of a {@link TenantTable} to Kafka's port. A request names fields at any depth, as {@link KafkaSchemas#request} takes them.
 * It has the newest version unless it names a {@code version}. Its {@code metadata} is the topic of a classic member's subscription.
 */
final class TenantKafkaCalls implements TenantTable.Calls, AutoCloseable {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final RunningCluster cluster;
    private final Map<String, Socket> connections = new HashMap<>();

    TenantKafkaCalls(RunningCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public Answer send(String user, String call, JsonNode request) {
        KafkaApi api = KafkaApi.valueOf(call);
        ApiKeys key = ApiKeys.forId(api.key);
        short version = (short) request.path("version").asInt(api.newest);
        Map<String, Object> values = new HashMap<>(Map.of(
                "",
                "",
                "topic_id",
                Uuid.ZERO_UUID,
                "timeout_ms",
                RunningCluster.PATIENCE.toMillis(),
                "current_leader_epoch",
                -1));
        request.properties().forEach(field -> values.put(field.getKey(), value(field.getKey(), field.getValue())));
        try {
            if (!connections.containsKey(user)) {
                connections.put(user, KafkaSchemas.login(cluster, user, TwoTenants.PASSWORD));
            }
            Struct response = KafkaSchemas.exchange(
                    connections.get(user),
                    key,
                    version,
                    KafkaSchemas.request(key.messageType.requestSchemas()[version], values));
            return new Answer(
                    json(response),
                    KafkaSchemas.errors(response).stream()
                            .map(code -> Errors.forCode(code).name())
                            .collect(Collectors.joining(" ")));
        } catch (IOException e) {
            throw new UncheckedIOException(call + " " + request, e);
        }
    }

    private static Object value(String field, JsonNode given) {
        return switch (field) {
            case "topic_id" -> Uuid.fromString(given.asString());
            case "metadata" -> ConsumerProtocol.serializeSubscription(new Subscription(List.of(given.asString())));
            default ->
                given.isArray() ? new Object[0] : given.isNumber() ? given.numberValue() : given.stringValue(null);
        };
    }

    private static JsonNode json(Object value) {
        if (value instanceof Struct struct) {
            ObjectNode object = NODES.objectNode();
            for (BoundField field : struct.schema().fields()) {
                object.set(field.def.name, json(struct.get(field)));
            }
            return object;
        }
        if (value instanceof Object[] list) {
            return NODES.arrayNode()
                    .addAll(Arrays.stream(list).map(TenantKafkaCalls::json).toList());
        }
        return NODES.stringNode(
                value instanceof ByteBuffer bytes
                        ? ISO_8859_1.decode(bytes).toString().replaceAll("\\P{Graph}", " ")
                        : String.valueOf(value));
    }

    @Override
    public void close() throws IOException {
        for (Socket connection : connections.values()) {
            connection.close();
        }
    }
}
