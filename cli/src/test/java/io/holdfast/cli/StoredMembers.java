package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.NodeState;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.TicksRow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A node that has had two others beside it. A topic got three replicas then, and the nodes compared their ticks. */
record StoredMembers(HoldfastClient client) {
    private static final String TOPIC = "copied";

    void writeAlone() {
        client.topics().create(TOPIC, 1, 0);
        try (Producer producer = client.newProducer()) {
            producer.send(ProducerRecord.of(TOPIC, null, "kept".getBytes(UTF_8)))
                    .join();
        }
    }

    void removeTheOthers() throws InterruptedException {
        while (client.topics().get(TOPIC).config().replicas() < 3) {
            Thread.sleep(100);
        }
        client.topics().update(TOPIC, config -> config.replicas(1));
        for (int node : List.of(3, 2)) {
            client.cluster().setNodeState(node, NodeState.REMOVING);
            while (client.cluster().describe().nodes().size() == node) {
                Thread.sleep(100);
            }
        }
    }

    static void assertStored(Path data) throws IOException {
        List<Message> stored = StoredMessages.of(data);
        assertThat(stored)
                .anyMatch(one -> one instanceof MetadataCommand command && command.hasRaiseReplicas())
                .anyMatch(one ->
                        one instanceof TicksRow ticks && ticks.getOwn().getTick() > 0 && ticks.getOthersCount() > 0);
    }

    void assertKept() {
        assertThat(client.cluster().describe().nodes()).hasSize(1);
        assertThat(client.topics().get(TOPIC).config().replicas()).isOne();
        assertThat(StoredState.values(client, TOPIC)).containsExactly("kept");
    }
}
