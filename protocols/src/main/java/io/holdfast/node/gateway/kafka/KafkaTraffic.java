package io.holdfast.node.gateway.kafka;

import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.jspecify.annotations.Nullable;

/** Decides which of Kafka's responses count for the consume rate of a user. */
final class KafkaTraffic {
    private KafkaTraffic() {}

    /** The size of the records in a response. */
    static int recordBytes(ApiMessage response) {
        if (response instanceof FetchResponseData fetch) {
            return fetch.responses().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .mapToInt(partition -> size(partition.records()))
                    .sum();
        }
        if (response instanceof ShareFetchResponseData fetch) {
            return fetch.responses().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .mapToInt(partition -> size(partition.records()))
                    .sum();
        }
        return 0;
    }

    private static int size(@Nullable BaseRecords records) {
        return records == null ? 0 : records.sizeInBytes();
    }
}
