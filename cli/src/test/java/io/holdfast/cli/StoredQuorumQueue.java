package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Binding;
import io.holdfast.client.Exchange;
import io.holdfast.client.ExchangeMessage;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.QueueDeclaration;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueuePriority;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Of feature level 3: a quorum queue with the rules of RabbitMQ 4, and a delayed message that is too large for a Raft command. */
record StoredQuorumQueue(HoldfastClient client) {
    private static final String NAME = "scans";
    private static final int BODY_BYTES = 3 << 20;

    void write() {
        declare();
        publish();
    }

    void declare() {
        client.exchanges().declare(QueueDeclaration.of(NAME).withArguments(Map.of("x-queue-type", "quorum")));
        client.exchanges()
                .declare(new Exchange("/", NAME, Exchange.Type.FANOUT, true, false, false, true, Map.of(), Set.of()));
        client.exchanges().bind(Binding.toQueue(NAME, NAME, ""));
    }

    void publish() {
        client.exchanges()
                .publish(new ExchangeMessage("/", NAME, "", new byte[BODY_BYTES], Map.of("x-delay", 500L), Map.of()));
    }

    QueueGroupConfig config() {
        return client.queueGroups().get(NAME, "declared").config();
    }

    void assertKept() throws InterruptedException {
        assertThat(config())
                .returns(QueuePriority.QUORUM, QueueGroupConfig::priority)
                .returns(21, QueueGroupConfig::failuresMax);
        assertMessageArrives();
    }

    void assertMessageArrives() throws InterruptedException {
        List<String> values;
        while ((values = StoredState.values(client, NAME)).isEmpty()) {
            Thread.sleep(50);
        }
        assertThat(values).map(String::length).containsExactly(BODY_BYTES);
    }
}
