package io.holdfast.node.gateway.kafka.wire;

import io.holdfast.protocols.kafka.ResponseMemory;
import org.apache.kafka.common.message.FetchResponseData;

/** The response to a Kafka fetch, with the memory that has its records. {@link KafkaRequest#response} takes over that memory. */
public final class FetchedRecords extends FetchResponseData {
    private final ResponseMemory memory;

    public FetchedRecords(ResponseMemory memory) {
        this.memory = memory;
    }

    public ResponseMemory memory() {
        return memory;
    }
}
