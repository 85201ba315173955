package io.holdfast.node.thinclient;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.ProducerToken;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.RecordConversion;
import io.holdfast.v1.ProduceRequest;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProduceBatchTest {
    /** A retry can reach a node of another version. These values must never change. */
    @Test
    void shouldDivideARequestAsAllVersionsDo() {
        TopicRow topic = TopicRow.newBuilder()
                .setTopicId(1)
                .addAllAssignments(Collections.nCopies(9, PartitionAssignment.getDefaultInstance()))
                .build();
        ProducerToken token = ProducerToken.newBuilder()
                .setProducerId(7)
                .addAllKeysVersions(Collections.nCopies(4, 0L))
                .setBatchBytesMax(1_000)
                .build();
        ProduceRequest.Builder request = ProduceRequest.newBuilder().setSequence(3);
        request.addRecordsBuilder();
        request.addRecordsBuilder().setKey(ByteString.EMPTY);
        for (int i = 0; i < 100; i++) {
            request.addRecordsBuilder().setKey(ByteString.copyFromUtf8("test"));
        }

        List<ProduceBatch> batches = ProduceBatch.divide(
                topic, token, request.build(), Lists.transform(request.getRecordsList(), RecordConversion::ofStored));

        assertThat(batches)
                .extracting(batch ->
                        batch.group().partition() + " has " + batch.places().size())
                .containsExactly("0 has 1", "2 has 23", "3 has 1");
    }
}
