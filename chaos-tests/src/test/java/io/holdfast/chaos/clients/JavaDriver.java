package io.holdfast.chaos.clients;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.chaos.RunningCluster;
import io.holdfast.client.GroupConsumer;
import io.holdfast.client.GroupConsumerSettings;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.QueueConsumer;
import io.holdfast.client.QueueDelivery;
import io.holdfast.client.QueueSettings;
import io.holdfast.client.ReadMode;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReceivedRecord;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** The Java client, on a thread of this process. */
final class JavaDriver implements Driver {
    private static final Duration POLL = Duration.ofMillis(200);

    private final Task task;
    private final BlockingQueue<ProducerRecord> input = new LinkedBlockingQueue<>();
    private final CompletableFuture<Void> running;
    private volatile boolean isFinishing;

    JavaDriver(Task task) {
        this.task = task;
        running = CompletableFuture.runAsync(this::run, run -> new Thread(run).start());
    }

    private void run() {
        try (HoldfastClient client = HoldfastClient.connect(task.addresses())) {
            switch (task.role()) {
                case PRODUCE -> produce(client);
                case READ -> read(client);
                case CONSUME -> consume(client);
                case WORK -> work(client);
            }
        } catch (InterruptedException e) {
            throw new CompletionException(e);
        }
    }

    private void produce(HoldfastClient client) throws InterruptedException {
        try (Producer producer = client.newProducer(ProducerSettings.builder()
                .deliveryTimeout(Duration.ofMinutes(10))
                .build())) {
            while (!isFinishing || !input.isEmpty()) {
                ProducerRecord record = input.poll(POLL.toMillis(), TimeUnit.MILLISECONDS);
                if (record != null) {
                    String value = new String(record.value(), UTF_8);
                    producer.send(record)
                            .whenComplete((at, failure) -> task.output()
                                    .accept(failure == null ? "stored " + value : "failed " + value + " " + failure));
                }
            }
        }
    }

    private void read(HoldfastClient client) {
        try (Reader reader = client.newReader(ReaderSettings.builder(task.topic())
                .follow(true)
                .mode(ReadMode.any())
                .build())) {
            while (!isFinishing) {
                ReceivedRecord record = reader.poll(POLL);
                if (record != null) {
                    print(record);
                }
            }
        }
    }

    private void consume(HoldfastClient client) {
        try (GroupConsumer consumer = client.newGroupConsumer(GroupConsumerSettings.of(task.group(), task.topic()))) {
            while (!isFinishing) {
                consumer.poll(POLL).forEach(this::print);
            }
        }
    }

    private void work(HoldfastClient client) {
        try (QueueConsumer worker = client.newQueueConsumer(QueueSettings.of(task.topic(), task.group()))) {
            while (!isFinishing) {
                QueueDelivery delivery = worker.poll(POLL);
                if (delivery != null) {
                    print(delivery.record());
                    delivery.accept();
                }
            }
        }
    }

    private void print(ReceivedRecord record) {
        task.output().accept(new String(record.key(), UTF_8) + " " + new String(record.value(), UTF_8));
    }

    @Override
    public void send(String key, long value) {
        input.add(ProducerRecord.of(
                task.topic(), key.getBytes(UTF_8), Long.toString(value).getBytes(UTF_8)));
    }

    @Override
    public void checkRuns() {
        if (running.isDone()) {
            running.join();
        }
    }

    @Override
    public void finish() throws Exception {
        isFinishing = true;
        running.get(RunningCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }
}
