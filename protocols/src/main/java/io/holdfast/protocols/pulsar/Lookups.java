package io.holdfast.protocols.pulsar;

import io.holdfast.node.gateway.Catalog;
import io.holdfast.node.gateway.NodeView;
import io.holdfast.node.gateway.TopicView;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.common.api.proto.BaseCommand;
import org.apache.pulsar.common.api.proto.CommandGetTopicsOfNamespace;
import org.apache.pulsar.common.api.proto.CommandGetTopicsOfNamespaceResponse;
import org.apache.pulsar.common.api.proto.CommandLookupTopic;
import org.apache.pulsar.common.api.proto.CommandLookupTopicResponse;
import org.apache.pulsar.common.api.proto.CommandPartitionedTopicMetadata;
import org.apache.pulsar.common.api.proto.CommandPartitionedTopicMetadataResponse;
import org.jspecify.annotations.Nullable;

/** Tells a client which topics and partitions there are, and where to connect. Creates nothing. */
record Lookups(PulsarSession session) {
    /** A client with transactions asks for it at its start. */
    private static final PulsarName COORDINATORS =
            new PulsarName("pulsar/system", "transaction_coordinator_assign", PulsarName.WHOLE);

    void addTo(CommandTable commands) {
        commands.addRequest(
                BaseCommand.Type.LOOKUP,
                BaseCommand::getLookupTopic,
                CommandLookupTopic::getRequestId,
                this::lookUp,
                Lookups::lookupFailed);
        commands.addRequest(
                BaseCommand.Type.PARTITIONED_METADATA,
                BaseCommand::getPartitionMetadata,
                CommandPartitionedTopicMetadata::getRequestId,
                this::partitions,
                Lookups::partitionsFailed);
        commands.addRequest(
                BaseCommand.Type.GET_TOPICS_OF_NAMESPACE,
                BaseCommand::getGetTopicsOfNamespace,
                CommandGetTopicsOfNamespace::getRequestId,
                this::topics);
    }

    /** Any node would do. The leader saves a hop. A client also looks up the pattern that it wants to watch, so no name is refused here. */
    private CompletableFuture<BaseCommand> lookUp(CommandLookupTopic request) {
        Catalog catalog = session.gateway().core.catalog();
        if (catalog.isCutOff()) {
            throw PulsarError.cutOff();
        }
        NodeView leader = PulsarName.match(request.getTopic()).map(this::leader).orElse(null);
        String own = session.gateway().core.config().advertised().gateways().get(PulsarGateway.NAME);
        String address = Optional.ofNullable(leader)
                .map(node -> node.gatewayAddresses().get(PulsarGateway.NAME))
                .orElse(own);
        BaseCommand answer = PulsarFrame.of(BaseCommand.Type.LOOKUP_RESPONSE);
        answer.setLookupTopicResponse()
                .setRequestId(request.getRequestId())
                .setResponse(CommandLookupTopicResponse.LookupType.Connect)
                .setAuthoritative(true)
                .setBrokerServiceUrl("pulsar://" + address)
                .setBrokerServiceUrlTls("pulsar+ssl://" + address)
                // Like a standalone Pulsar, a single node works behind any mapping of ports.
                .setProxyThroughServiceUrl(catalog.nodes().size() == 1);
        return CompletableFuture.completedFuture(answer);
    }

    private @Nullable NodeView leader(PulsarName name) {
        Catalog catalog = session.gateway().core.catalog();
        TopicView topic = catalog.find(session.context(), name.stored());
        return topic != null && topic.has(name.partition())
                ? catalog.node(topic.partition(name.partition()).leader())
                : null;
    }

    private static BaseCommand lookupFailed(PulsarError error, long requestId) {
        BaseCommand answer = PulsarFrame.of(BaseCommand.Type.LOOKUP_RESPONSE);
        answer.setLookupTopicResponse()
                .setRequestId(requestId)
                .setResponse(CommandLookupTopicResponse.LookupType.Failed)
                .setError(error.code())
                .setMessage(error.text());
        return answer;
    }

    private CompletableFuture<BaseCommand> partitions(CommandPartitionedTopicMetadata request) {
        PulsarName name = PulsarName.parse(request.getTopic());
        if (name.equals(COORDINATORS)) {
            throw PulsarError.unsupported("Pulsar's transactions");
        }
        return session.gateway().topics.find(session.context(), name).thenApply(topic -> {
            Optional<Integer> partitions = topic.map(PulsarTopics::partitions).filter(count -> name.index() < count);
            if (partitions.isEmpty() && !request.isMetadataAutoCreationEnabled()) {
                throw PulsarTopics.notFound(name);
            }
            BaseCommand answer = PulsarFrame.of(BaseCommand.Type.PARTITIONED_METADATA_RESPONSE);
            answer.setPartitionMetadataResponse()
                    .setRequestId(request.getRequestId())
                    .setResponse(CommandPartitionedTopicMetadataResponse.LookupType.Success)
                    .setPartitions(name.index() == PulsarName.WHOLE ? partitions.orElse(0) : 0);
            return answer;
        });
    }

    private static BaseCommand partitionsFailed(PulsarError error, long requestId) {
        BaseCommand answer = PulsarFrame.of(BaseCommand.Type.PARTITIONED_METADATA_RESPONSE);
        answer.setPartitionMetadataResponse()
                .setRequestId(requestId)
                .setResponse(CommandPartitionedTopicMetadataResponse.LookupType.Failed)
                .setError(error.code())
                .setMessage(error.text());
        return answer;
    }

    /** The client applies its pattern itself. A list can be large, so a connection gets one at a time. */
    private CompletableFuture<BaseCommand> topics(CommandGetTopicsOfNamespace request) {
        CompletableFuture<BaseCommand> listed = session.gateway()
                .topics
                .list(session.context(), request.getNamespace())
                .thenApply(names -> {
                    BaseCommand answer = PulsarFrame.of(BaseCommand.Type.GET_TOPICS_OF_NAMESPACE_RESPONSE);
                    CommandGetTopicsOfNamespaceResponse list =
                            answer.setGetTopicsOfNamespaceResponse().setRequestId(request.getRequestId());
                    if (request.getMode() != CommandGetTopicsOfNamespace.Mode.NON_PERSISTENT) {
                        names.forEach(name -> list.addTopic(name.toString()));
                    }
                    return answer;
                });
        session.connection().pauseUntil(listed);
        return listed;
    }
}
