package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.holdfast.client.Binding;
import io.holdfast.client.Exchange;
import io.holdfast.client.ExchangeAdmin;
import io.holdfast.client.ExchangeMessage;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueDeclaration;
import io.holdfast.client.QueueLeases;
import io.holdfast.client.TopicConfig;
import io.holdfast.internal.v1.RelayCut;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Records that wait for a full queue, although their topic is deleted and the queue is unbound. Another queue has them already. All names
 * begin with the prefix.
 */
record StoredRelayDrains(HoldfastClient client, String prefix) {
    void write() {
        writeUnbound();
        client.topics().delete(name("home"));
    }

    /** The topic stays. */
    void writeUnbound() {
        client.topics()
                .create(
                        name("home"),
                        TopicConfig.builder()
                                .partitions(1)
                                .subjects(name("home"), name("tick.>"))
                                .build());
        ExchangeAdmin exchanges = client.exchanges();
        exchanges.declare(QueueDeclaration.of(name("full"))
                .withArguments(Map.of("x-max-length", 1L, "x-overflow", "reject-publish")));
        exchanges.declare(QueueDeclaration.of(name("roomy")));
        exchanges.declare(Exchange.of(name("between"), Exchange.Type.FANOUT));
        exchanges.bind(Binding.toExchange("amq.topic", name("between"), name("#")));
        exchanges.bind(Binding.toQueue(name("between"), name("full"), ""));
        exchanges.bind(Binding.toQueue("amq.topic", name("roomy"), name("#")));
        exchanges.publish(ExchangeMessage.of("", name("full"), "in the way"));
        try (Producer producer = client.newProducer()) {
            producer.send(record("with a subject").withSubject(name("tick.a"))).join();
            producer.send(record("without one")).join();
            exchanges.deleteExchange("/", name("between"), false);
            producer.send(record("after the binding")).join();
        }
        await(() -> stored().getRow().getProgress().getPassedOffset() == 3);
    }

    private RelayCut stored() {
        try {
            return RelayCut.parseFrom(
                    client.mirrors().describe(name("home")).partitions().get(0).relayState());
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    private ProducerRecord record(String text) {
        return ProducerRecord.of(name("home"), null, text.getBytes(UTF_8));
    }

    void assertEachArrivesOnce() {
        assertThat(client.topics().list(name("home"))).isEmpty();
        QueueLeases full = client.queueLeases(name("full"), "declared", "worker");
        for (String expected : List.of("in the way", "with a subject", "without one")) {
            assertThat(full.poll(1, Duration.ofSeconds(30), Duration.ofHours(1)))
                    .map(leased -> new String(leased.record().value(), UTF_8))
                    .containsExactly(expected);
        }
    }

    /** Call it when nothing else waits in the cluster. */
    void assertNothingElseArrives() {
        await(() -> client.cluster().health().deletedHomes().isEmpty());
        assertThat(StoredState.values(client, name("full"))).doesNotContain("after the binding");
        assertThat(StoredState.values(client, name("roomy")))
                .containsExactly("with a subject", "without one", "after the binding");
    }

    private String name(String rest) {
        return prefix + "." + rest;
    }

    private static void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (!condition.getAsBoolean()) {
            assertThat(deadline - System.nanoTime()).as("nanoseconds left").isPositive();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
    }
}
