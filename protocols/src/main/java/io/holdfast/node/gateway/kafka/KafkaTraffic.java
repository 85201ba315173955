package io.holdfast.node.gateway.kafka;

import io.holdfast.record.RecordBatch;
import java.util.Objects;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Decides which of Kafka's responses count for the consume rate of a user. */
final class KafkaTraffic {
    private KafkaTraffic() {}

    /** The size of the records in a response. */
    static int recordBytes(ApiMessage response) {
        return sum(response, BaseRecords::sizeInBytes);
    }

    static int records(ApiMessage message) {
        return sum(
                message,
                batches -> batches instanceof MemoryRecords memory ? RecordBatch.recordsIn(memory.buffer()) : 0);
    }

    private static int sum(ApiMessage message, ToIntFunction<BaseRecords> measure) {
        return batches(message).filter(Objects::nonNull).mapToInt(measure).sum();
    }

    private static Stream<BaseRecords> batches(ApiMessage message) {
        if (message instanceof ProduceRequestData produce) {
            return produce.topicData().stream()
                    .flatMap(topic -> topic.partitionData().stream())
                    .map(partition -> partition.records());
        }
        if (message instanceof FetchResponseData fetch) {
            return fetch.responses().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .map(partition -> partition.records());
        }
        if (message instanceof ShareFetchResponseData fetch) {
            return fetch.responses().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .map(partition -> partition.records());
        }
        return Stream.empty();
    }
}
