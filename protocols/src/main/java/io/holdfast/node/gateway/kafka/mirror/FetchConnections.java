package io.holdfast.node.gateway.kafka.mirror;

import com.google.common.collect.Sets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.FetchSessionHandler;
import org.apache.kafka.clients.Metadata;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.ClusterResourceListeners;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/** Keeps one fetch under way to each leader, on Kafka's own network client with its TLS and SASL. For one thread. */
final class FetchConnections {
    private static final long POLL_MS = 50;
    private static final short LAST_VERSION_WITH_NAMES = 12;

    /** Of the responses of all brokers together. A broker still sends one batch that is larger. */
    private static final int ALL_RESPONSES_BYTES = 16 << 20;

    private final LogContext log = new LogContext();
    private final Metrics metrics = new Metrics();
    private final ConsumerConfig config;
    private final Leaders leaders;
    private final NetworkClient client;
    private final Map<Integer, FetchSessionHandler> sessions = new HashMap<>();
    private final Set<Integer> busy = new HashSet<>();
    private final List<Answer> answers = new ArrayList<>();

    record Answer(TopicPartition partition, FetchRequest.PartitionData asked, FetchResponseData.PartitionData data) {}

    /** The metadata of only the topics that are read. */
    private static final class Leaders extends Metadata {
        private Set<String> topics = Set.of();

        Leaders(ConsumerConfig config, LogContext log) {
            super(
                    config.getLong(ConsumerConfig.RETRY_BACKOFF_MS_CONFIG),
                    config.getLong(ConsumerConfig.RETRY_BACKOFF_MAX_MS_CONFIG),
                    config.getLong(ConsumerConfig.METADATA_MAX_AGE_CONFIG),
                    log,
                    new ClusterResourceListeners());
        }

        void include(Set<String> wanted) {
            if (!topics.containsAll(wanted)) {
                topics = Set.copyOf(Sets.union(wanted, fetch().topics()));
                requestUpdate(true);
            }
        }

        @Override
        protected MetadataRequest.Builder newMetadataRequestBuilder() {
            return new MetadataRequest.Builder(List.copyOf(topics), false);
        }
    }

    FetchConnections(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(Map.of("fetch.max.wait.ms", 100, "receive.buffer.bytes", -1));
        all.putAll(settings);
        all.keySet().removeIf(name -> name.startsWith("group.") || name.equals("enable.auto.commit"));
        all.put("key.deserializer", ByteArrayDeserializer.class);
        all.put("value.deserializer", ByteArrayDeserializer.class);
        config = new ConsumerConfig(all);
        leaders = new Leaders(config, log);
        List<String> servers = config.getList(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG);
        ClientUtils.maybeBootstrapMetadataSynchronously(config, servers, leaders);
        client = ClientUtils.createNetworkClient(
                config, servers, metrics, "mirror", log, new ApiVersions(), Time.SYSTEM, 2, leaders, null, null);
    }

    /**
     * Waits briefly. An answer can be to the offset of an earlier call.
     *
     * @throws KafkaException if no partition can be read, for example after a refused login
     */
    List<Answer> poll(Map<TopicPartition, Long> offsets) {
        leaders.include(offsets.keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet()));
        byIdleLeader(offsets).forEach(this::send);
        for (ClientResponse response : client.poll(POLL_MS, Time.SYSTEM.milliseconds())) {
            if (response.versionMismatch() != null) {
                throw response.versionMismatch();
            }
        }
        leaders.maybeThrowAnyException();
        List<Answer> arrived = List.copyOf(answers);
        answers.clear();
        return arrived;
    }

    private Map<Node, FetchSessionHandler.Builder> byIdleLeader(Map<TopicPartition, Long> offsets) {
        List<Map.Entry<TopicPartition, Long>> wanted = new ArrayList<>(offsets.entrySet());
        Collections.shuffle(wanted); // without a session, a broker fills its response in this order
        Map<String, Uuid> ids = leaders.topicIds();
        int bytesMax = config.getInt(ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG);
        Map<Node, FetchSessionHandler.Builder> fetches = new HashMap<>();
        for (Map.Entry<TopicPartition, Long> one : wanted) {
            Metadata.LeaderAndEpoch leader = leaders.currentLeader(one.getKey());
            if (leader.leader.isEmpty()) {
                leaders.requestUpdate(false);
            } else if (isIdle(leader.leader.get())) {
                fetches.computeIfAbsent(
                                leader.leader.get(), broker -> session(broker).newBuilder())
                        .add(
                                one.getKey(),
                                new FetchRequest.PartitionData(
                                        ids.getOrDefault(one.getKey().topic(), Uuid.ZERO_UUID),
                                        one.getValue(),
                                        FetchRequest.INVALID_LOG_START_OFFSET,
                                        bytesMax,
                                        leader.epoch));
            }
        }
        return fetches;
    }

    private boolean isIdle(Node broker) {
        if (busy.contains(broker.id())) {
            return false;
        }
        KafkaException refusal = client.authenticationException(broker);
        if (refusal != null) {
            throw refusal;
        }
        return client.ready(broker, Time.SYSTEM.milliseconds());
    }

    private FetchSessionHandler session(Node broker) {
        return sessions.computeIfAbsent(broker.id(), id -> new FetchSessionHandler(log, id));
    }

    private void send(Node broker, FetchSessionHandler.Builder partitions) {
        if (!client.isReady(broker, Time.SYSTEM.milliseconds())) { // a request for metadata has become due
            return;
        }
        FetchSessionHandler.FetchRequestData fetch = partitions.build();
        FetchRequest.Builder request = FetchRequest.Builder.forConsumer(
                        fetch.canUseTopicIds() ? ApiKeys.FETCH.latestVersion() : LAST_VERSION_WITH_NAMES,
                        config.getInt(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG),
                        1,
                        fetch.toSend())
                .isolationLevel(IsolationLevel.READ_COMMITTED)
                .setMaxBytes(Math.min(
                        config.getInt(ConsumerConfig.FETCH_MAX_BYTES_CONFIG),
                        ALL_RESPONSES_BYTES
                                / Math.max(1, leaders.fetch().nodes().size())))
                .metadata(fetch.metadata())
                .removed(fetch.toForget())
                .replaced(fetch.toReplace());
        long nowMs = Time.SYSTEM.milliseconds();
        busy.add(broker.id());
        client.send(
                client.newClientRequest(
                        broker.idString(),
                        request,
                        nowMs,
                        true,
                        config.getInt(ConsumerConfig.REQUEST_TIMEOUT_MS_CONFIG),
                        response -> receive(broker, fetch, response)),
                nowMs);
    }

    private void receive(Node broker, FetchSessionHandler.FetchRequestData fetch, ClientResponse response) {
        busy.remove(broker.id());
        FetchSessionHandler session = session(broker);
        short version = response.requestHeader().apiVersion();
        if (!(response.responseBody() instanceof FetchResponse body)) {
            session.handleError(Errors.NETWORK_EXCEPTION.exception());
            leaders.requestUpdate(false);
        } else if (!session.handleResponse(body, version)) {
            leaders.requestUpdate(false);
        } else {
            body.responseData(session.sessionTopicNames(), version).forEach((partition, data) -> {
                FetchRequest.PartitionData asked = fetch.sessionPartitions().get(partition);
                if (data.errorCode() != Errors.NONE.code()) {
                    leaders.requestUpdate(false);
                }
                if (asked != null) {
                    answers.add(new Answer(partition, asked, data));
                }
            });
        }
    }

    void close() {
        client.close();
        metrics.close();
    }
}
