package io.holdfast.chaos.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.RunningCluster;
import io.holdfast.client.GroupConsumer;
import io.holdfast.client.GroupConsumerSettings;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Message;
import io.holdfast.client.Position;
import io.holdfast.client.PreparedChecker;
import io.holdfast.client.PreparedOutcome;
import io.holdfast.client.PreparedRecord;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.QueueConsumer;
import io.holdfast.client.QueueDelivery;
import io.holdfast.client.QueueSettings;
import io.holdfast.client.QueueWorker;
import io.holdfast.client.ReadMode;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReceivedMessage;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.Responder;
import io.holdfast.client.Subscription;
import io.holdfast.client.SubscriptionSettings;
import io.holdfast.client.Transaction;
import io.holdfast.client.TransactionSettings;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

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
                case SUBSCRIBE -> subscribe(client);
                case TRANSFER -> transfer(client);
                case SETTLE -> settle(client);
                case PREPARE -> prepare(client);
                case REQUEST -> request(client);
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

    private void subscribe(HoldfastClient client) {
        try (Subscription subscription = client.subjects()
                .subscribe(SubscriptionSettings.builder(task.topic())
                        .from(Position.earliest())
                        .build())) {
            while (!isFinishing) {
                ReceivedMessage message = subscription.poll(POLL);
                if (message != null) {
                    task.output().accept(new String(message.key(), UTF_8) + " " + message.text());
                }
            }
        }
    }

    private void transfer(HoldfastClient client) {
        try (Producer producer = client.newTransactionalProducer(task.group());
                GroupConsumer consumer =
                        client.newGroupConsumer(GroupConsumerSettings.builder(task.group(), task.topic())
                                .commitEvery(Duration.ZERO)
                                .build())) {
            while (!isFinishing) {
                List<ReceivedRecord> records = consumer.poll(POLL);
                try (Transaction transaction = producer.beginTransaction()) {
                    records.forEach(record -> transaction.send(copyOf(record)));
                    transaction.commitOffsets(consumer);
                    transaction.commit();
                } catch (HoldfastException e) {
                    if (!Transaction.canContinueAfter(e)) {
                        throw e;
                    }
                }
            }
        }
    }

    private void settle(HoldfastClient client) throws InterruptedException {
        try (QueueWorker worker = client.newTransactionalWorker(
                QueueSettings.of(task.topic(), task.group()),
                TransactionSettings.of(task.group()),
                1,
                (record, results) -> results.send(copyOf(record)))) {
            while (!isFinishing && worker.failure() == null) {
                Thread.sleep(POLL.toMillis());
            }
            assertThat(worker.failure()).isNull();
        }
    }

    private ProducerRecord copyOf(ReceivedRecord record) {
        return ProducerRecord.of(task.group(), record.key(), record.value());
    }

    private void prepare(HoldfastClient client) throws InterruptedException {
        try (Producer producer = client.newProducer();
                PreparedChecker checker = client.newPreparedChecker(
                        task.group(),
                        record -> Long.parseLong(record.messageId()) % 2 == 0
                                ? PreparedOutcome.COMMIT
                                : PreparedOutcome.ROLL_BACK)) {
            repeatEachInput(record -> {
                String value = new String(record.value(), UTF_8);
                PreparedRecord prepared = producer.prepare(task.group(), record.withMessageId(value))
                        .join();
                try {
                    if (Long.parseLong(value) % 4 == 0) {
                        client.schedules().commit(prepared);
                    } else if (Long.parseLong(value) % 4 == 1) {
                        client.schedules().rollBack(prepared);
                    }
                } catch (HoldfastException leftToTheChecker) {
                    leftToTheChecker.printStackTrace();
                }
                return value;
            });
        }
    }

    private void request(HoldfastClient client) throws InterruptedException {
        try (Responder responder = client.subjects().serve(task.topic(), ReceivedMessage::value)) {
            repeatEachInput(record -> client.subjects()
                    .request(Message.of(task.topic(), record.value()), Duration.ofSeconds(5))
                    .text());
        }
    }

    private void repeatEachInput(Function<ProducerRecord, String> call) throws InterruptedException {
        ProducerRecord record = null;
        while (!isFinishing) {
            record = record != null ? record : input.poll(POLL.toMillis(), TimeUnit.MILLISECONDS);
            try {
                if (record != null) {
                    task.output().accept("stored " + call.apply(record));
                    record = null;
                }
            } catch (HoldfastException | CompletionException e) {
                Thread.sleep(POLL.toMillis());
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
