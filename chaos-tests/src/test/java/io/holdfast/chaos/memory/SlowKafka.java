package io.holdfast.chaos.memory;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.primitives.Bytes;
import io.holdfast.chaos.KafkaSocket;
import io.holdfast.chaos.RunningCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/** Clients of Kafka's protocol. The prefetch of a reader is several fetches at once. */
final class SlowKafka extends ProtocolClients {
    private static final short FETCH_VERSION = 11;
    private static final short PRODUCE_VERSION = 8;

    private final String address = cluster.kafkaAddress(NODE);

    SlowKafka(RunningCluster cluster, String topic) {
        super(cluster, topic);
    }

    @Override
    Map<String, Script> readers(String group, String member) {
        byte[] fetch = KafkaSocket.request(fetch(0), FETCH_VERSION, 0, member).array();
        return Map.of("fetch", Script.of(address, Bytes.concat(fetch, fetch, fetch)));
    }

    @Override
    List<Script> uploads(String body) {
        return List.of(Script.of(
                address,
                KafkaSocket.request(produce(List.of(body)), PRODUCE_VERSION, 0, "slow")
                        .array()));
    }

    @Override
    void run(RoundTrip trip) throws IOException {
        try (KafkaSocket socket = KafkaSocket.to(cluster, NODE)) {
            socket.send(PRODUCE_VERSION, produce(trip.bodies));
            var produced = socket.receive(PRODUCE_VERSION, new ProduceResponseData())
                    .responses()
                    .iterator()
                    .next();
            Errors.forCode(produced.partitionResponses().get(0).errorCode()).maybeThrow();
            trip.isAcknowledged = true;
            for (long offset = trip.offset; trip.isWaiting(); ) {
                socket.send(FETCH_VERSION, fetch(offset));
                var fetched = socket.receive(FETCH_VERSION, new FetchResponseData())
                        .responses()
                        .get(0)
                        .partitions()
                        .get(0);
                Errors.forCode(fetched.errorCode()).maybeThrow();
                for (var record : ((MemoryRecords) fetched.records()).records()) {
                    trip.received(Utils.toArray(record.value()));
                    offset = record.offset() + 1;
                }
            }
        }
    }

    private ProduceRequestData produce(List<String> bodies) {
        MemoryRecords records = MemoryRecords.withRecords(
                Compression.NONE,
                bodies.stream()
                        .map(body -> new SimpleRecord(body.getBytes(ISO_8859_1)))
                        .toArray(SimpleRecord[]::new));
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs((int) PATIENCE.toMillis());
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(topic)
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData().setRecords(records))));
        return request;
    }

    private FetchRequestData fetch(long offset) {
        var partition =
                new FetchRequestData.FetchPartition().setFetchOffset(offset).setPartitionMaxBytes(50 << 20);
        return new FetchRequestData()
                .setMinBytes(1)
                .setMaxWaitMs(30_000)
                .setTopics(List.of(
                        new FetchRequestData.FetchTopic().setTopic(topic).setPartitions(List.of(partition))));
    }
}
