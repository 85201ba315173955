package io.holdfast.node.gateway.kafka.wire;

import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiMessage;

/** Replaces Kafka's error codes that the clients of an old version do not know, and would take as fatal. */
final class OldVersions {
    private static final short PRODUCE_KNOWS_STORAGE_ERROR = 4;
    private static final short FETCH_KNOWS_STORAGE_ERROR = 6;

    private OldVersions() {}

    static void adapt(ApiMessage response, short version) {
        if (response instanceof ProduceResponseData produced && version < PRODUCE_KNOWS_STORAGE_ERROR) {
            produced.responses()
                    .forEach(topic -> topic.partitionResponses()
                            .forEach(one -> one.setErrorCode(withoutStorageError(one.errorCode()))));
        } else if (response instanceof FetchResponseData fetched && version < FETCH_KNOWS_STORAGE_ERROR) {
            fetched.responses()
                    .forEach(topic ->
                            topic.partitions().forEach(one -> one.setErrorCode(withoutStorageError(one.errorCode()))));
        }
    }

    private static short withoutStorageError(short code) {
        return code == KafkaErrors.KAFKA_STORAGE_ERROR ? KafkaErrors.NOT_LEADER_OR_FOLLOWER : code;
    }
}
