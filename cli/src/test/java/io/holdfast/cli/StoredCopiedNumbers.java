package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MirrorAdmin;
import io.holdfast.client.MirroredTopic;
import io.holdfast.client.NumberedProducer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import java.util.List;
import java.util.Map;

/** From level 4 on: a mirror with the last numbers of two producers. A deleted topic of the same name stands for its source. */
record StoredCopiedNumbers(HoldfastClient client, String topic) {
    void write() {
        mirrorTheFirstOfTwoOffsets();
        MirrorAdmin mirrors = client.mirrors();
        mirrors.beginPromotion(mirrors.describe(topic).status(), 0);
        mirrors.finishPromotion(mirrors.describe(topic).status());
    }

    void mirrorTheFirstOfTwoOffsets() {
        MirrorAdmin mirrors = client.mirrors();
        client.topics()
                .create(
                        topic,
                        TopicConfig.builder().partitions(1).deduplicate(true).build());
        open("early").send(Map.of(30L, ProducerRecord.of(topic, null, new byte[1])));
        open("late").send(Map.of(7L, ProducerRecord.of(topic, null, new byte[1])));
        MirroredTopic source = mirrors.describe(topic);
        byte[] numbers = mirrors.numbers(source.status().topic()).get(0);
        client.topics().delete(topic);

        mirrors.follow(source, 0, 1);
        MirroredTopic mirror = mirrors.describe(topic);
        mirrors.copyBatches(mirror, 0, new MirrorAdmin.Part(0, List.of(), 1, 0, 0));
        mirrors.copyNumbers(mirror.status(), 0, numbers);
    }

    void assertKeptOnlyTheFirstNumber() {
        assertThat(open("early").lastNumber()).isEqualTo(30);
        assertThat(open("late").lastNumber()).isEqualTo(-1);
    }

    NumberedProducer open(String name) {
        return client.newNumberedProducer(name, TopicPartition.of(topic, 0));
    }
}
