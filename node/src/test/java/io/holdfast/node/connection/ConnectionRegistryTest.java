package io.holdfast.node.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.engine.member.Entry;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.record.WallClock;
import io.holdfast.v1.ConsumerStatus;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConnectionRegistryTest {
    private final MemoryShare memory = MemoryShare.of(30_000);
    private final ConnectionRegistry registry = new ConnectionRegistry(7, memory);
    private final EmbeddedChannel channel = new EmbeddedChannel();

    private ClientConnection open() {
        registry.add(channel, "http");
        return ClientConnection.of(channel);
    }

    @Test
    void shouldCountAConnectionOnceAndKeepItsTrafficAfterItsClose() {
        ClientConnection connection = open();
        registry.add(channel, "mqtt");
        connection.countPublished(2);
        registry.sample();
        connection.countPublished(3);
        assertThat(registry.counts()).isEqualTo(Map.of("http", 0, "mqtt", 1));
        assertThat(ConnectionRegistry.nodeOf(connection.id())).isEqualTo(7);

        channel.close();
        connection.setProtocol("stomp");

        assertThat(registry.count()).isZero();
        assertThat(registry.from("")).isEmpty();
        assertThat(registry.totals("mqtt").traffic().published().total()).isEqualTo(5);
    }

    @Test
    void shouldBoundAndForgetConsumersThatPoll() {
        ClientConnection connection = open();
        IntStream.range(0, 100).forEach(i -> connection.consumers().read("topic-" + i));

        assertThat(memory.used()).isBetween(10_000L, 11_000L);
        assertThat(connection.status(WallClock.millis()))
                .matches(status -> status.getMoreConsumers() && !status.hasHeld());

        connection.sample(WallClock.millis() + ClientConsumer.POLL_PAUSE_MS_MAX + 1, 1);
        assertThat(connection.consumers().all()).isEmpty();
        connection.consumers().read("again");
        channel.close();
        assertThat(memory.used()).isZero();
    }

    @Test
    void shouldCountAStallFromTheLastSettlement() {
        SampledCount settled = new SampledCount();
        long sinceMs = WallClock.millis() + 600_000;
        ClientConnection connection = open();
        connection.consumers().add(ConsumerStatus.getDefaultInstance(), new HeldRecords() {
            @Override
            public int count() {
                return 1;
            }

            @Override
            public List<Entry> oldest(Predicate<Place> isWanted, int countMax) {
                return List.of(new Entry(Place.NONE, sinceMs));
            }

            @Override
            public SampledCount settled() {
                return settled;
            }
        });
        assertThat(connection.stalledMs(sinceMs + 9_000)).isEqualTo(9_000);

        settled.add(1);
        assertThat(connection.stalledMs(sinceMs + 9_000)).isZero();
        connection.sample(sinceMs + 10_000, 5);
        assertThat(connection.stalledMs(sinceMs + 12_000)).isEqualTo(2_000);
    }

    @Test
    void shouldCutNamesBetweenCharacters() {
        assertThat(ClientConnection.shortened("a" + "😀".repeat(200))).isEqualTo("a" + "😀".repeat(99));
    }

    @Test
    void shouldNotTakeFurtherWritesForProgress() {
        ClientConnection connection = open();
        for (long nowMs = 10_000; nowMs <= 30_000; nowMs += 5_000) {
            channel.write(Unpooled.wrappedBuffer(new byte[100]));
            connection.sample(nowMs, 5);
        }
        assertThat(connection.stalledMs(30_000)).isEqualTo(25_000);

        channel.flush();
        channel.write(Unpooled.wrappedBuffer(new byte[100]));
        connection.sample(35_000, 5);
        assertThat(connection.stalledMs(35_000)).isEqualTo(-1);
    }
}
