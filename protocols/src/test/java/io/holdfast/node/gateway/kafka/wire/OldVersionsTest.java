package io.holdfast.node.gateway.kafka.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OldVersionsTest {
    @ParameterizedTest
    @CsvSource({"3, 6", "4, 56"})
    void shouldNameAStorageErrorOnlyToProducersThatKnowIt(short version, short code) {
        var partition =
                new ProduceResponseData.PartitionProduceResponse().setErrorCode(KafkaErrors.KAFKA_STORAGE_ERROR);
        ProduceResponseData response = new ProduceResponseData();
        response.responses()
                .add(new ProduceResponseData.TopicProduceResponse()
                        .setName("t")
                        .setPartitionResponses(List.of(partition)));

        new KafkaRequest(KafkaApi.PRODUCE, version, 0, "", response, true).response(response);

        assertThat(partition.errorCode()).isEqualTo(code);
    }

    @ParameterizedTest
    @CsvSource({"5, 6", "6, 56"})
    void shouldNameAStorageErrorOnlyToConsumersThatKnowIt(short version, short code) {
        var partition = new FetchResponseData.PartitionData().setErrorCode(KafkaErrors.KAFKA_STORAGE_ERROR);
        FetchResponseData response = new FetchResponseData()
                .setResponses(List.of(new FetchResponseData.FetchableTopicResponse()
                        .setTopic("t")
                        .setPartitions(List.of(partition))));

        new KafkaRequest(KafkaApi.FETCH, version, 0, "", response, true).response(response);

        assertThat(partition.errorCode()).isEqualTo(code);
    }
}
