package io.holdfast.node.gateway.kafka.topic;

import com.google.protobuf.FieldMask;
import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.gateway.GatewayOperations;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Action;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.GetTopicRequest;
import io.holdfast.v1.Topic;
import io.holdfast.v1.TopicConfig;
import io.holdfast.v1.TopicServiceGrpc;
import io.holdfast.v1.UpdateTopicRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListConfigResourcesResponseData;
import org.apache.kafka.common.message.ListConfigResourcesResponseData.ConfigResource;
import org.jspecify.annotations.Nullable;

/** Shows settings of topics, nodes and groups, and changes those of topics. Any thread. */
public final class KafkaConfigs {
    private static final byte TOPIC = 2;
    private static final byte BROKER = 4;
    private static final byte GROUP = 32;

    static final byte SET = 0;
    private static final byte TO_DEFAULT = 1;
    private static final byte APPEND = 2;
    private static final byte SUBTRACT = 3;

    private static final byte FROM_TOPIC = 1;
    private static final byte FROM_FILE = 4;
    private static final byte FROM_DEFAULT = 5;

    private static final int ATTEMPTS = 5;

    private final NodeContext node;
    private final GatewayOperations operations;

    public KafkaConfigs(NodeContext node, GatewayOperations operations) {
        this.node = node;
        this.operations = operations;
    }

    /** Lists the topics and nodes, which have settings of their own (KIP-1142). Version 0 asks only for metrics of clients. */
    public CompletableFuture<ListConfigResourcesResponseData> list(
            RequestContext context, ListConfigResourcesRequestData request, short version) {
        List<Byte> types =
                version > 0 && request.resourceTypes().isEmpty() ? List.of(TOPIC, BROKER) : request.resourceTypes();
        return permitted(
                        context,
                        "DescribeCluster",
                        Need.cluster(Action.ACTION_DESCRIBE),
                        () -> types.stream()
                                .distinct()
                                .flatMap(type -> names(context, type)
                                        .map(name -> new ConfigResource()
                                                .setResourceType(type)
                                                .setResourceName(name)))
                                .toList())
                .handle((all, failure) -> failure == null
                        ? new ListConfigResourcesResponseData().setConfigResources(all)
                        : new ListConfigResourcesResponseData().setErrorCode(KafkaErrors.ofCluster(failure)));
    }

    private Stream<String> names(RequestContext context, byte type) {
        return switch (type) {
            case TOPIC -> VisibleTopics.of(node, context).map(TopicRow::getName);
            case BROKER -> node.state().image().nodes().keySet().stream().map(String::valueOf);
            default -> Stream.empty();
        };
    }

    public CompletableFuture<DescribeConfigsResponseData> describe(
            RequestContext context, DescribeConfigsRequestData request) {
        return GrpcFutures.all(request.resources().stream()
                        .map(resource -> describe(context, resource))
                        .toList())
                .thenApply(all -> new DescribeConfigsResponseData().setResults(new ArrayList<>(all)));
    }

    private CompletableFuture<DescribeConfigsResult> describe(
            RequestContext context, DescribeConfigsResource resource) {
        DescribeConfigsResult result = new DescribeConfigsResult()
                .setResourceType(resource.resourceType())
                .setResourceName(resource.resourceName());
        return settings(context, resource).handle((settings, failure) -> {
            if (failure != null) {
                return result.setErrorCode(code(resource.resourceType(), failure))
                        .setErrorMessage(KafkaErrors.message(failure));
            }
            List<String> keys = resource.configurationKeys();
            settings.removeIf(one -> keys != null && !keys.isEmpty() && !keys.contains(one.name()));
            return result.setConfigs(settings);
        });
    }

    private static short code(byte resourceType, Throwable failure) {
        return switch (resourceType) {
            case TOPIC -> KafkaErrors.of(failure);
            case GROUP -> KafkaErrors.ofGroup(failure);
            default -> KafkaErrors.ofCluster(failure);
        };
    }

    private CompletableFuture<List<DescribeConfigsResourceResult>> settings(
            RequestContext context, DescribeConfigsResource resource) {
        return switch (resource.resourceType()) {
            case TOPIC ->
                topic(context, resource.resourceName()).thenApply(topic -> settings(topic.getConfig(), node.config()));
            case BROKER ->
                permitted(
                        context,
                        "DescribeCluster",
                        Need.cluster(Action.ACTION_DESCRIBE),
                        () -> settings(node.config()));
            case GROUP ->
                permitted(
                        context,
                        "DescribeConfigs",
                        Need.group(Action.ACTION_DESCRIBE, resource.resourceName()),
                        KafkaConfigs::ofGroups);
            default ->
                CompletableFuture.failedFuture(Refusal.invalid(
                        "ask for the settings of topics, brokers or groups: others are not available here"));
        };
    }

    private <T> CompletableFuture<T> permitted(RequestContext context, String call, Need need, Supplier<T> result) {
        try {
            node.access().check(context, call, need);
            return CompletableFuture.completedFuture(result.get());
        } catch (Refusal e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static List<DescribeConfigsResourceResult> ofGroups() {
        List<DescribeConfigsResourceResult> all = new ArrayList<>();
        KafkaGroupSettings.ALL.forEach((name, value) -> all.add(fixed(name, value)));
        return all;
    }

    private CompletableFuture<Topic> topic(RequestContext context, String name) {
        return operations
                .call(
                        context,
                        TopicServiceGrpc.getGetTopicMethod(),
                        GetTopicRequest.newBuilder().setName(name).build())
                .thenApply(found -> found.getTopic());
    }

    private static List<DescribeConfigsResourceResult> settings(TopicConfig topic, NodeConfig node) {
        List<DescribeConfigsResourceResult> all = new ArrayList<>();
        KafkaTopicSettings.of(topic)
                .forEach((name, value) -> all.add(new DescribeConfigsResourceResult()
                        .setName(name)
                        .setValue(value)
                        .setConfigSource(
                                value.equals(KafkaTopicSettings.DEFAULTS.get(name)) ? FROM_DEFAULT : FROM_TOPIC)));
        all.add(fixed("compression.type", "producer"));
        all.add(fixed("max.message.bytes", node.limits().batchBytesMax()));
        all.add(fixed("message.timestamp.type", "CreateTime"));
        all.add(fixed("min.insync.replicas", topic.getReplicas() / 2 + 1));
        return all;
    }

    private static List<DescribeConfigsResourceResult> settings(NodeConfig node) {
        return new ArrayList<>(List.of(
                fixed("auto.create.topics.enable", node.kafkaCreatesTopics()).setConfigSource(FROM_FILE),
                fixed("broker.rack", node.rack()).setConfigSource(FROM_FILE),
                fixed("message.max.bytes", node.limits().batchBytesMax()).setConfigSource(FROM_FILE),
                fixed("node.id", node.nodeId()).setConfigSource(FROM_FILE),
                fixed("num.partitions", node.kafkaPartitions()).setConfigSource(FROM_FILE)));
    }

    private static DescribeConfigsResourceResult fixed(String name, Object value) {
        return new DescribeConfigsResourceResult()
                .setName(name)
                .setValue(value.toString())
                .setReadOnly(true)
                .setConfigSource(FROM_DEFAULT);
    }

    public CompletableFuture<IncrementalAlterConfigsResponseData> alter(
            RequestContext context, IncrementalAlterConfigsRequestData request) {
        return GrpcFutures.all(request.resources().stream()
                        .map(resource -> alter(context, resource, request.validateOnly()))
                        .toList())
                .thenApply(all -> new IncrementalAlterConfigsResponseData().setResponses(new ArrayList<>(all)));
    }

    /** Answers the older request, after which a setting that it does not name has its default. */
    public CompletableFuture<AlterConfigsResponseData> replace(
            RequestContext context, AlterConfigsRequestData request) {
        IncrementalAlterConfigsRequestData changes =
                new IncrementalAlterConfigsRequestData().setValidateOnly(request.validateOnly());
        for (AlterConfigsRequestData.AlterConfigsResource resource : request.resources()) {
            AlterConfigsResource change = new AlterConfigsResource()
                    .setResourceType(resource.resourceType())
                    .setResourceName(resource.resourceName());
            changes.resources().add(change);
            Set<String> unnamed = new LinkedHashSet<>(KafkaTopicSettings.DEFAULTS.keySet());
            for (AlterConfigsRequestData.AlterableConfig one : resource.configs()) {
                unnamed.remove(one.name());
                change.configs()
                        .add(new AlterableConfig()
                                .setName(one.name())
                                .setValue(one.value())
                                .setConfigOperation(one.value() == null ? TO_DEFAULT : SET));
            }
            unnamed.forEach(name ->
                    change.configs().add(new AlterableConfig().setName(name).setConfigOperation(TO_DEFAULT)));
        }
        return alter(context, changes)
                .thenApply(answer -> new AlterConfigsResponseData()
                        .setResponses(answer.responses().stream()
                                .map(one -> new AlterConfigsResponseData.AlterConfigsResourceResponse()
                                        .setResourceType(one.resourceType())
                                        .setResourceName(one.resourceName())
                                        .setErrorCode(one.errorCode())
                                        .setErrorMessage(one.errorMessage()))
                                .toList()));
    }

    private CompletableFuture<AlterConfigsResourceResponse> alter(
            RequestContext context, AlterConfigsResource resource, boolean validateOnly) {
        CompletableFuture<Void> altered = switch (resource.resourceType()) {
            case TOPIC ->
                operations.checked(
                        context,
                        TopicServiceGrpc.getUpdateTopicMethod(),
                        UpdateTopicRequest.newBuilder()
                                .setName(resource.resourceName())
                                .build(),
                        checked -> alter(checked, resource, validateOnly, ATTEMPTS));
            case GROUP ->
                permitted(context, "AlterConfigs", Need.group(Action.ACTION_ALTER, resource.resourceName()), () -> {
                    KafkaGroupSettings.check(resource.configs());
                    return null;
                });
            default ->
                permitted(context, "AlterConfigs", Need.cluster(Action.ACTION_ALTER), () -> {
                    throw Refusal.invalid(
                            "change settings of topics only: others are in the configuration of the nodes");
                });
        };
        return altered.handle((ok, failure) -> {
            AlterConfigsResourceResponse response = new AlterConfigsResourceResponse()
                    .setResourceType(resource.resourceType())
                    .setResourceName(resource.resourceName());
            if (failure == null) {
                return response;
            }
            boolean isInvalid = Errors.refusal(failure).reason() == ErrorReason.ERROR_REASON_INVALID_REQUEST;
            return response.setErrorCode(
                            isInvalid ? KafkaErrors.INVALID_CONFIG : code(resource.resourceType(), failure))
                    .setErrorMessage(KafkaErrors.message(failure));
        });
    }

    private CompletableFuture<Void> alter(
            RequestContext context, AlterConfigsResource resource, boolean validateOnly, int attempts) {
        return topic(context, resource.resourceName()).thenCompose(topic -> {
            TopicConfig wanted = KafkaTopicSettings.changed(topic.getConfig(), changes(topic, resource));
            if (validateOnly || wanted.equals(topic.getConfig())) {

                return CompletableFuture.completedFuture(null);
            }
            UpdateTopicRequest update = UpdateTopicRequest.newBuilder()
                    .setName(topic.getName())
                    .setConfig(wanted)
                    .setUpdateMask(FieldMask.newBuilder()
                            .addPaths("retain_for")
                            .addPaths("retain_bytes")
                            .addPaths("compaction"))
                    .setExpectedVersion(topic.getVersion())
                    .build();
            return operations
                    .call(context, TopicServiceGrpc.getUpdateTopicMethod(), update)
                    .<Void>thenApply(ok -> null)
                    .exceptionallyCompose(failure -> attempts > 1
                                    && Errors.refusal(failure).reason() == ErrorReason.ERROR_REASON_VERSION_MISMATCH
                            ? alter(context, resource, false, attempts - 1)
                            : CompletableFuture.failedFuture(failure));
        });
    }

    /** New values by name; null for the default. */
    private Map<String, @Nullable String> changes(Topic topic, AlterConfigsResource resource) {
        Map<String, String> before = new LinkedHashMap<>();
        settings(topic.getConfig(), node.config()).forEach(one -> before.put(one.name(), one.value()));
        Map<String, @Nullable String> changes = new LinkedHashMap<>();
        for (AlterableConfig one : resource.configs()) {
            String value = one.value() == null ? "" : one.value();
            boolean isList = one.name().equals(KafkaTopicSettings.CLEANUP_POLICY);
            switch (one.configOperation()) {
                case SET -> {
                    if (!value.equals(before.get(one.name()))) { // tools repeat what they have read
                        changes.put(one.name(), value);
                    }
                }
                case TO_DEFAULT -> changes.put(one.name(), null);
                case APPEND, SUBTRACT -> {
                    if (!isList) {
                        throw Refusal.invalid("set '" + one.name() + "' to a new value: it is no list");
                    }
                    Set<String> items = new LinkedHashSet<>(
                            Arrays.asList(before.getOrDefault(one.name(), "").split(",")));
                    if (one.configOperation() == APPEND) {
                        items.addAll(Arrays.asList(value.split(",")));
                    } else {
                        items.removeAll(Arrays.asList(value.split(",")));
                    }
                    changes.put(one.name(), String.join(",", items));
                }
                default -> throw Refusal.invalid("use another version of Kafka's tools: the change is not known");
            }
        }
        return changes;
    }
}
