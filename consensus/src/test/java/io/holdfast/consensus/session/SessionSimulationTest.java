package io.holdfast.consensus.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import io.holdfast.storage.state.StateTables;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Clients publish at QoS 2 through a shard whose leaders change, over a network that loses and delays calls, while their nodes crash and the
 * topic is full at times.
 */
class SessionSimulationTest {
    private static final long[] SEEDS = Seeds.many(20);

    @TempDir
    Path folder;

    @Test
    void shouldStoreEachAcknowledgedMessageAndEachWillExactlyOnce() throws IOException {
        try (StateTables tables = StateTables.open(folder.resolve("state"), folder.resolve("native"))) {
            for (long seed : SEEDS) {
                try {
                    run(seed, tables);
                } catch (AssertionError | RuntimeException e) {
                    throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
                }
            }
        }
    }

    private static void run(long seed, StateTables tables) throws IOException {
        SessionWorld world = new SessionWorld(seed);
        SimulatedTopic topic = new SimulatedTopic(world);
        SimulatedShard shard = new SimulatedShard(world, topic, tables, seed);
        List<SimulatedDevice> devices = IntStream.range(0, 5)
                .mapToObj(i -> new SimulatedDevice("device" + i, 25, world, shard))
                .toList();
        devices.forEach(SimulatedDevice::connect);
        boolean mayBeFull = seed % 2 == 0;

        for (int tick = 0; tick < 150; tick++) {
            if (world.fault(4)) {
                devices.get(world.random.nextInt(devices.size())).connect();
            }
            if (world.fault(8)) {
                shard.disturb();
            }
            topic.isFull = mayBeFull && world.fault(5);
            topic.keysVersion += world.fault(20) ? 1 : 0;
            shard.tick();
            world.timer.advance(SessionCoordinator.TICK);
            devices.forEach(device -> assertThat(topic.stored.get(device.id).containsAll(device.acknowledged))
                    .as("acknowledged messages are stored")
                    .isTrue());
        }
        world.hasFaults = false;
        topic.isFull = false;
        for (int tick = 0; tick < 4 * SessionCoordinator.SILENT_TICKS_MAX; tick++) {
            shard.tick();
            world.timer.advance(SessionCoordinator.TICK);
        }

        for (SimulatedDevice device : devices) {
            assertThat(device.isDone()).isTrue();
            assertThat(topic.stored.get(device.id)).isNotEmpty().containsExactlyElementsOf(device.acknowledged);
            if (!mayBeFull) {
                assertThat(device.acknowledged).as("all but the four bad ones").hasSize(21);
            }
            assertThat(topic.stored.get("wills")).containsAll(device.wills);
        }
        assertThat(topic.stored.get("wills")).doesNotHaveDuplicates();
        assertThat(topic.announced).isEqualTo(Set.copyOf(topic.stored.values()));
        assertThat(shard.table().wakeMs()).as("no owner and no message is left").isEqualTo(Long.MAX_VALUE);
        shard.checkReplicasAgree();
    }
}
