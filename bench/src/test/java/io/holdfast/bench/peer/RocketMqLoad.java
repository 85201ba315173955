package io.holdfast.bench.peer;

import io.holdfast.bench.peer.Rounds.Sample;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.exception.RemotingException;

/** The loads of bench/rocketmq.sh. Arguments are KEY=VALUE: clusters, loads, later-warm, and those of {@link Rounds}. */
final class RocketMqLoad {
    private static final String TOPIC = "bench";
    private static final int MESSAGE_BYTES = 1000;

    /** So many servers together never look idle. */
    private static final int REST_SECONDS = 1;

    private final DefaultMQProducer producer = new DefaultMQProducer("bench");
    private final Rounds rounds;
    private final LongAdder acknowledged = new LongAdder();
    private final LongAdder failures = new LongAdder();
    private volatile String lastFailure = "none";

    private RocketMqLoad(String addresses, Rounds rounds) throws MQClientException, InterruptedException {
        this.rounds = rounds;
        producer.setNamesrvAddr(addresses.replace(',', ';'));
        producer.start();
        long deadline = System.nanoTime() + Deliveries.PATIENCE.toNanos();
        while (send(1) == 0) {
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException(addresses + " acknowledges nothing: " + lastFailure);
            }
            Thread.sleep(200);
        }
    }

    public static void main(String[] arguments) throws Exception {
        Map<String, String> given = new HashMap<>(PeerLoad.byKey(arguments));
        Rounds.exitOnFailure();
        Map<String, RocketMqLoad> systems = new Rounds(given).connect(given.get("clusters"), RocketMqLoad::new);
        for (String load : given.get("loads").split(" ", -1)) {
            int threads = Integer.parseInt(load.split("x", 2)[0]);
            int batch = Integer.parseInt(load.split("x", 2)[1]);
            new Rounds(given)
                    .compare(
                            title(threads, batch),
                            List.copyOf(systems.keySet()),
                            (system, time) -> systems.get(system).run(threads, batch, time));
            given.put("warm", given.get("later-warm"));
        }
        for (Map.Entry<String, RocketMqLoad> system : systems.entrySet()) {
            system.getValue().checkStored(system.getKey());
        }
        System.exit(0);
    }

    static String title(int threads, int batch) {
        return "threads: " + threads + ", messages per send: " + batch;
    }

    private Sample run(int threads, int batch, Duration time) throws Exception {
        rounds.awaitIdle(REST_SECONDS);
        return rounds.measure(() -> {
            long end = System.nanoTime() + time.toNanos();
            return Rounds.sumOfThreads(threads, thread -> () -> {
                long sent = 0;
                while (System.nanoTime() < end) {
                    sent += send(batch);
                }
                return sent;
            });
        });
    }

    /** Returns the number of acknowledged messages. A busy RocketMQ refuses some, or answers that a flush or a copy is late. */
    private int send(int batch) throws InterruptedException {
        try {
            SendResult result = batch == 1
                    ? producer.send(message())
                    : producer.send(
                            Stream.generate(RocketMqLoad::message).limit(batch).toList());
            if (result.getSendStatus() == SendStatus.SEND_OK) {
                acknowledged.add(batch);
                return batch;
            }
            lastFailure = result.getSendStatus().name();
        } catch (MQClientException | MQBrokerException | RemotingException | IllegalStateException e) {
            lastFailure = e.toString();
        }
        failures.increment();
        return 0;
    }

    private static Message message() {
        byte[] body = new byte[MESSAGE_BYTES];
        ThreadLocalRandom.current().nextBytes(body);
        return new Message(TOPIC, body);
    }

    @SuppressWarnings("deprecation") // the other way to read offsets needs RocketMQ's admin tools
    private void checkStored(String system) throws MQClientException, InterruptedException {
        rounds.awaitIdle(REST_SECONDS);
        Map<Integer, Long> ends = new HashMap<>(); // Holdfast lists each queue under several brokers
        for (MessageQueue queue : producer.fetchPublishMessageQueues(TOPIC)) {
            ends.put(queue.getQueueId(), producer.maxOffset(queue));
        }
        long stored = ends.values().stream().mapToLong(Long::longValue).sum();
        System.out.println(system + ": " + acknowledged + " messages acknowledged, " + stored + " stored in "
                + ends.size() + " queues; " + failures + " sends failed, last failure: " + lastFailure);
        if (stored < acknowledged.sum()) {
            throw new IllegalStateException(system + " has lost messages");
        }
    }
}
