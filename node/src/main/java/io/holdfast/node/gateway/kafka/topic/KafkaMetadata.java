package io.holdfast.node.gateway.kafka.topic;

import com.google.common.net.HostAndPort;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.gateway.kafka.access.KafkaPermissions;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.node.gateway.kafka.wire.KafkaTopicIds;
import io.holdfast.node.log.LeaderEpochs;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.MetadataRefresh;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Action;
import io.holdfast.v1.ResourceType;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.jspecify.annotations.Nullable;

/** Shows nodes, topics, and where their partitions are. Any thread. */
public final class KafkaMetadata {
    /** From this version on, clients say whether topics that do not exist are to be created. Before, they are. */
    private static final short SAYS_WHETHER_TO_CREATE = 4;

    private static final short ALL_TOPICS_ARE_NULL = 1;
    private static final byte BROKERS = 1;

    private final NodeContext node;
    private final KafkaTopics topics;
    private final KafkaTopicIds ids;
    private final MetadataRefresh refresh;
    private final KafkaPermissions permissions;

    public KafkaMetadata(NodeContext node, KafkaTopics topics, KafkaPermissions permissions) {
        this.node = node;
        this.topics = topics;
        this.refresh = new MetadataRefresh(node.state(), node.metadata(), node.executor());
        this.ids = new KafkaTopicIds(node.state());
        this.permissions = permissions;
    }

    /** A node with the address that Kafka's clients use. */
    private record Broker(NodeRow node, HostAndPort address) {}

    private List<Broker> brokers() {
        return node.state().image().nodes().values().stream()
                .filter(one -> !one.getKafkaAddress().isEmpty())
                .map(one -> new Broker(one, HostAndPort.fromString(one.getKafkaAddress())))
                .toList();
    }

    public CompletableFuture<MetadataResponseData> describe(
            RequestContext context, MetadataRequestData request, short version) {
        List<MetadataRequestTopic> named = request.topics();
        boolean all = named == null || (version < ALL_TOPICS_ARE_NULL && named.isEmpty());
        boolean create = node.config().kafkaCreatesTopics()
                && (version < SAYS_WHETHER_TO_CREATE || request.allowAutoTopicCreation());
        List<CompletableFuture<MetadataResponseTopic>> found = new ArrayList<>();
        if (all) {
            node.state().checkLoaded();
            VisibleTopics.of(node, context)
                    .forEach(topic -> found.add(CompletableFuture.completedFuture(topic(topic))));
        } else {
            named.forEach(topic -> found.add(
                    !topic.topicId().equals(Uuid.ZERO_UUID)
                            ? topic(context, topic.topicId())
                            : topic(context, topic.name(), create)));
        }
        return GrpcFutures.all(found).thenApply(topics -> {
            MetadataResponseData response = new MetadataResponseData()
                    .setClusterId(node.state().clusterId())
                    .setControllerId(node.state().nodeId());
            if (request.includeClusterAuthorizedOperations()) {
                response.setClusterAuthorizedOperations(
                        permissions.operations(context, ResourceType.RESOURCE_TYPE_CLUSTER, ""));
            }
            for (Broker one : brokersFor(topics)) {
                response.brokers()
                        .add(new MetadataResponseBroker()
                                .setNodeId(one.node.getNodeId())
                                .setHost(one.address.getHost())
                                .setPort(one.address.getPort())
                                .setRack(rack(one.node)));
            }
            for (MetadataResponseTopic topic : topics) {
                if (request.includeTopicAuthorizedOperations() && topic.errorCode() == KafkaErrors.NONE) {
                    topic.setTopicAuthorizedOperations(
                            permissions.operations(context, ResourceType.RESOURCE_TYPE_TOPIC, topic.name()));
                }
                response.topics().add(topic);
            }
            return response;
        });
    }

    /**
     * Leaves out nodes that are down, because clients list groups by asking every node. A node that is cut off names all nodes, so that its
     * clients find the majority. A node that went down after it was named as a leader stays: clients need the address of each leader.
     */
    private List<Broker> brokersFor(List<MetadataResponseTopic> topics) {
        if (node.state().isCutOff()) {
            return brokers();
        }
        return brokers().stream()
                .filter(one -> !node.state().isDown(one.node.getNodeId()) || leads(one, topics))
                .toList();
    }

    private static boolean leads(Broker broker, List<MetadataResponseTopic> topics) {
        return topics.stream()
                .flatMap(topic -> topic.partitions().stream())
                .anyMatch(partition -> partition.leaderId() == broker.node.getNodeId());
    }

    private static @Nullable String rack(NodeRow node) {
        return node.getRack().isEmpty() ? null : node.getRack();
    }

    private boolean maySee(RequestContext context, String topic) {
        return node.access().maySee(context.principal(), ResourceType.RESOURCE_TYPE_TOPIC, topic);
    }

    private boolean permits(RequestContext context, String topic) {
        return node.access().permits(context, "GetTopic", Need.topic(Action.ACTION_DESCRIBE, topic));
    }

    private CompletableFuture<MetadataResponseTopic> topic(RequestContext context, Uuid id) {
        return find(
                context,
                () -> ids.find(id),
                new MetadataResponseTopic().setTopicId(id).setErrorCode(KafkaErrors.UNKNOWN_TOPIC_ID));
    }

    /** Reports that a topic does not exist only after a refresh of the metadata. Without one, clients get an error that they retry. */
    private CompletableFuture<MetadataResponseTopic> find(
            RequestContext context, Supplier<@Nullable TopicRow> lookUp, MetadataResponseTopic unknown) {
        Supplier<MetadataResponseTopic> answer = () -> {
            TopicRow known = lookUp.get();
            return known != null && permits(context, known.getName()) ? topic(known) : unknown;
        };
        if (lookUp.get() != null) {
            return CompletableFuture.completedFuture(answer.get());
        }
        return refresh.refreshed()
                .handleAsync(
                        (ok, failure) ->
                                failure == null ? answer.get() : unknown.setErrorCode(KafkaErrors.LEADER_NOT_AVAILABLE),
                        node.executor());
    }

    private CompletableFuture<MetadataResponseTopic> topic(RequestContext context, String name, boolean create) {
        TopicRow known = node.state().image().topic(name);
        if (known != null && maySee(context, name)) {
            return CompletableFuture.completedFuture(topic(known));
        }
        if (known != null || !Topic.isValid(name)) {
            return CompletableFuture.completedFuture(unknown(context, name));
        }
        if (!create) {
            return maySee(context, name)
                    ? find(context, () -> node.state().image().topic(name), unknown(context, name))
                    : CompletableFuture.completedFuture(unknown(context, name));
        }
        return topics.create(context, name).handle((created, failure) -> {
            TopicRow now = node.state().image().topic(name);
            if (now != null) {
                return topic(now);
            }
            short error = failure == null ? KafkaErrors.NONE : KafkaErrors.of(failure);
            // This node learns of the topic soon, also if another client has created it meanwhile.
            boolean exists = error == KafkaErrors.NONE || error == KafkaErrors.TOPIC_ALREADY_EXISTS;
            return missing(name, exists ? KafkaErrors.LEADER_NOT_AVAILABLE : error);
        });
    }

    /** The answer is the same whether a hidden topic exists or not. */
    private MetadataResponseTopic unknown(RequestContext context, String name) {
        if (!Topic.isValid(name)) {
            return missing(name, KafkaErrors.INVALID_TOPIC_EXCEPTION);
        }
        return missing(
                name,
                permits(context, name)
                        ? KafkaErrors.UNKNOWN_TOPIC_OR_PARTITION
                        : KafkaErrors.TOPIC_AUTHORIZATION_FAILED);
    }

    private static MetadataResponseTopic missing(String name, short error) {
        return new MetadataResponseTopic().setName(name).setErrorCode(error);
    }

    private MetadataResponseTopic topic(TopicRow topic) {
        MetadataResponseTopic response =
                new MetadataResponseTopic().setName(topic.getName()).setTopicId(ids.of(topic));
        for (int p = 0; p < topic.getAssignmentsCount(); p++) {
            GroupId group = MetadataImage.group(topic, p);
            int leader = node.state().answeringLeader(group);
            List<Integer> replicas = topic.getAssignments(p).getReplicaNodesList();
            response.partitions()
                    .add(new MetadataResponsePartition()
                            .setPartitionIndex(p)
                            .setErrorCode(leader == 0 ? KafkaErrors.LEADER_NOT_AVAILABLE : KafkaErrors.NONE)
                            .setLeaderId(leader == 0 ? -1 : leader)
                            .setLeaderEpoch(LeaderEpochs.of(topic))
                            .setReplicaNodes(replicas)
                            .setOfflineReplicas(replicas.stream()
                                    .filter(node.state()::isDown)
                                    .toList())
                            .setIsrNodes(replicas.stream()
                                    .filter(one -> !node.state().isDown(one))
                                    .toList()));
        }
        return response;
    }

    public DescribeClusterResponseData describeCluster(RequestContext context, DescribeClusterRequestData request) {
        DescribeClusterResponseData response =
                new DescribeClusterResponseData().setEndpointType(request.endpointType());
        if (request.endpointType() != BROKERS) {
            return response.setErrorCode(KafkaErrors.UNSUPPORTED_ENDPOINT_TYPE)
                    .setErrorMessage("connect by --bootstrap-server: the nodes have no separate controllers");
        }
        response.setClusterId(node.state().clusterId())
                .setControllerId(node.state().nodeId());
        if (request.includeClusterAuthorizedOperations()) {
            response.setClusterAuthorizedOperations(
                    permissions.operations(context, ResourceType.RESOURCE_TYPE_CLUSTER, ""));
        }
        for (Broker one : brokers()) {
            boolean isDown = node.state().isDown(one.node.getNodeId());
            if (!isDown || request.includeFencedBrokers()) {
                response.brokers()
                        .add(new DescribeClusterBroker()
                                .setBrokerId(one.node.getNodeId())
                                .setHost(one.address.getHost())
                                .setPort(one.address.getPort())
                                .setRack(rack(one.node))
                                .setIsFenced(isDown));
            }
        }
        return response;
    }

    /** A page of the partitions of topics, in the order of their names (KIP-966). Without names, of all topics. */
    public DescribeTopicPartitionsResponseData describePage(
            RequestContext context, DescribeTopicPartitionsRequestData request) {
        PartitionPage page = new PartitionPage(request);
        Stream<String> names = request.topics().isEmpty()
                ? VisibleTopics.of(node, context).map(TopicRow::getName)
                : request.topics().stream().map(TopicRequest::name);
        for (String name : names.distinct().filter(page::isAhead).sorted().toList()) {
            TopicRow known = node.state().image().topic(name);
            MetadataResponseTopic topic =
                    known != null && maySee(context, name) ? topic(known) : unknown(context, name);
            if (topic.errorCode() == KafkaErrors.NONE) {
                topic.setTopicAuthorizedOperations(
                        permissions.operations(context, ResourceType.RESOURCE_TYPE_TOPIC, name));
            }
            if (!page.add(topic)) {
                break;
            }
        }
        return page.response();
    }
}
