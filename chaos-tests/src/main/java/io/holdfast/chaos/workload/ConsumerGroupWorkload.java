package io.holdfast.chaos.workload;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.chaos.environment.Environment;
import io.holdfast.chaos.history.Event.Type;
import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.GroupConsumer;
import io.holdfast.client.GroupConsumerSettings;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.RecordPosition;
import io.holdfast.client.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/**
 * A consumer group: a producer, and members that join, leave, and sometimes disappear without leaving. For {@code ConsumerGroupChecker}.
 */
public final class ConsumerGroupWorkload extends Workload {
    private static final String TOPIC = "stream";
    /** The first partition of {@link #GROUPS_TOPIC} stores a group with this name. */
    private static final String GROUP = "watchers";

    private static final String GROUPS_TOPIC = "__consumer-groups";
    private static final int PARTITIONS = 4;
    private static final int MEMBERS = 3;
    private static final long SESSION_MS = 3000;
    private static final long PRODUCER_PAUSE_MS = 25;
    private static final long PAUSE_MS = 100;
    private static final Duration PATIENCE = Duration.ofMillis(200);
    private static final Duration FINAL_PATIENCE = Duration.ofMinutes(3);

    private final AtomicLongArray published = new AtomicLongArray(PARTITIONS);
    private final AtomicLongArray taken = new AtomicLongArray(PARTITIONS);

    public ConsumerGroupWorkload(Environment environment, Path folder, long beganNanos, long seed) throws IOException {
        super("stream", environment, folder, beganNanos, seed);
    }

    /** The system topic of consumer groups. Its leader ends the sessions of members. */
    @Override
    public String topic() {
        return GROUPS_TOPIC;
    }

    @Override
    public void prepare() {
        createTopic(TOPIC, PARTITIONS);
        make(() -> client().consumerGroups()
                .create(
                        GROUP,
                        ConsumerGroupConfig.builder()
                                .sessionTimeout(Duration.ofMillis(SESSION_MS))
                                .build()));
    }

    @Override
    public void start() {
        startClient("producer", new Publisher());
        for (int m = 0; m < MEMBERS; m++) {
            startClient("member-" + m, new Member());
        }
    }

    private final class Publisher extends Writer {
        @Override
        public void take(Random random) {
            publish(random.nextInt(PARTITIONS));
            pause(PRODUCER_PAUSE_MS);
        }

        /** Whether the record was acknowledged. */
        boolean publish(int partition) {
            long value = nextValue();
            long end = published.get(partition);
            byte[] bytes = Long.toString(value).getBytes(UTF_8);
            RecordPosition stored = write(ProducerRecord.of(TOPIC, partition, null, bytes), "publish", value, at -> {
                if (!history().isAtRisk(process())) {
                    published.accumulateAndGet(partition, at.offset() + 1, Math::max);
                }
                return List.of(partition, at.offset());
            });
            if (stored != null && stored.offset() < end) {
                throw new IllegalStateException("partition " + partition + " has lost the offsets from "
                        + stored.offset() + " to before " + end);
            }
            return stored != null;
        }
    }

    /** Has a separate client, so that it can disappear without leaving the group. */
    private final class Member implements Step {
        private long process = history().newProcess();
        private HoldfastClient client = connect();
        private GroupConsumer consumer = join();

        private HoldfastClient connect() {
            return HoldfastClient.connect(environment().clients());
        }

        private GroupConsumer join() {
            return client.newGroupConsumer(GroupConsumerSettings.builder(GROUP, TOPIC)
                    .commitEvery(Duration.ZERO)
                    .build());
        }

        @Override
        public void take(Random random) {
            int dice = random.nextInt(1000);
            if (dice == 0) {
                vanish();
            } else if (dice < 4) {
                leave();
                consumer = join();
            }
            history().invoke(process, "take", null);
            List<ReceivedRecord> records;
            try {
                records = consumer.poll(PATIENCE);
            } catch (HoldfastException e) {
                history().complete(process, Type.FAIL, "take", null, error(e));
                leave();
                consumer = join();
                pause(PAUSE_MS);
                return;
            }
            if (records.isEmpty()) {
                history().complete(process, Type.OK, "take", List.of());
                return;
            }
            int partition = records.get(0).partition();
            long epoch = consumer.ownershipEpoch(
                    new TopicPartition(TOPIC, partition, records.get(0).topicId()));
            long last = records.get(records.size() - 1).offset();
            taken.accumulateAndGet(partition, last + 1, Math::max);
            history()
                    .complete(
                            process,
                            Type.OK,
                            "take",
                            List.of(List.of(partition, epoch, records.get(0).offset(), last)));
            if (random.nextInt(4) != 0) {
                commit(partition, epoch, last + 1);
            }
        }

        private void commit(int partition, long epoch, long offset) {
            List<Object> asked = List.of(partition, epoch, offset);
            history().invoke(process, "commit", asked);
            long began = System.nanoTime();
            try {
                consumer.commit();
                history().complete(process, Type.OK, "commit", asked);
                succeeded(began);
            } catch (HoldfastException e) {
                history().complete(process, Type.INFO, "commit", asked, error(e)); // others of it may be committed
                process = history().newProcess();
            }
        }

        private void leave() {
            try {
                consumer.close();
            } catch (HoldfastException e) {
                // The last commit failed.
            }
        }

        /** Its connections break, and it joins again as a new member. */
        private void vanish() {
            client.close();
            client = connect();
            consumer = join();
        }

        @Override
        public void close() {
            leave();
            client.close();
        }
    }

    /** One more member reads up to a new record in each partition, which shows the committed offsets after a restore too. */
    @Override
    public void readAll() {
        try (Publisher publisher = new Publisher()) {
            IntStream.range(0, PARTITIONS).forEach(partition -> {
                taken.set(partition, 0);
                repeatUntilDone("write to partition " + partition, () -> publisher.publish(partition));
            });
        }
        try (Member last = new Member()) {
            if (!repeatUntil(this::isAllTaken, FINAL_PATIENCE, () -> last.take(nothingRare()))) {
                throw new IllegalStateException(
                        "the last member has reached the offsets " + taken + " of " + published);
            }
        }
    }

    private boolean isAllTaken() {
        for (int p = 0; p < PARTITIONS; p++) {
            if (taken.get(p) < published.get(p)) {
                return false;
            }
        }
        return true;
    }
}
