package io.holdfast.chaos.workload;

import com.google.api.core.ApiFuture;
import com.google.api.core.ApiFutureCallback;
import com.google.api.core.ApiFutures;
import com.google.api.core.ApiService;
import com.google.api.gax.core.FixedExecutorProvider;
import com.google.api.gax.retrying.RetrySettings;
import com.google.api.gax.rpc.AlreadyExistsException;
import com.google.cloud.pubsub.v1.AckReplyConsumerWithResponse;
import com.google.cloud.pubsub.v1.AckResponse;
import com.google.cloud.pubsub.v1.Publisher;
import com.google.cloud.pubsub.v1.Subscriber;
import com.google.cloud.pubsub.v1.SubscriptionAdminClient;
import com.google.protobuf.ByteString;
import com.google.pubsub.v1.PubsubMessage;
import com.google.pubsub.v1.Subscription;
import io.holdfast.chaos.GoogleClients;
import io.holdfast.chaos.environment.Environment;
import io.holdfast.chaos.history.Event.Type;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Google's Java client publishes with and without ordering keys to a topic with two ordered subscriptions. One has exactly-once delivery.
 * Subscribers acknowledge, send nacks and restart. Each call goes to a random node, and the client's own retries must carry it through all
 * faults. {@code PubSubChecker} describes the history.
 */
public final class PubSubWorkload extends Workload {
    private static final String TOPIC = "projects/holdfast/topics/pubsub";
    private static final String SUBSCRIPTION_PREFIX = "projects/holdfast/subscriptions/";
    private static final String EXACTLY_ONCE = "exactly-once";
    private static final List<String> SUBSCRIPTIONS = List.of("at-least-once", EXACTLY_ONCE);
    private static final int PARTITIONS = 3;
    private static final int KEYS_PER_PUBLISHER = 12;
    private static final int BATCH_MAX = 4;
    private static final int NO_KEY_ONE_IN = 4;
    private static final int NACK_ONE_IN = 20;
    private static final int RESTART_ONE_IN = 200;
    private static final int THREADS = 4;
    private static final long PAUSE_MS = 100;
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration ACK_DEADLINE = Duration.ofSeconds(10);

    /** Long enough for a message to return if its acknowledgement was lost. */
    private static final Duration SILENCE = ACK_DEADLINE.plusSeconds(3);

    /** By default, the pauses between a publisher's attempts grow to a minute, which is longer than a run. */
    private static final RetrySettings RETRIES = RetrySettings.newBuilder()
            .setLogicalTimeout(Duration.ofSeconds(5))
            .setTotalTimeoutDuration(PATIENCE)
            .setInitialRetryDelayDuration(Duration.ofMillis(200))
            .setMaxRetryDelayDuration(Duration.ofMillis(200))
            .build();

    /** Logs each failed call with a stack trace. A logger keeps its level only while it is referenced. */
    private static final Logger CLIENT_LOG = Logger.getLogger("com.google.cloud.pubsub");

    private final BalancedChannel channel;
    private final GoogleClients google;
    private final ScheduledExecutorService executor = Executors.newScheduledThreadPool(THREADS);
    private final Random choices;
    private final Set<Copy> confirmed = ConcurrentHashMap.newKeySet();
    private final Set<Copy> processed = ConcurrentHashMap.newKeySet();
    private volatile long heardNanos;

    private record Copy(String subscription, long value) {}

    public PubSubWorkload(Environment environment, Path folder, long beganNanos, long seed) throws IOException {
        super("pubsub", environment, folder, beganNanos, seed);
        CLIENT_LOG.setLevel(Level.SEVERE);
        channel = new BalancedChannel(environment, seed);
        google = new GoogleClients(channel);
        choices = new Random(seed);
    }

    @Override
    public void prepare() {
        createTopic(topic(), PARTITIONS);
        for (String subscription : SUBSCRIPTIONS) {
            try (SubscriptionAdminClient admin = google.subscriptions()) {
                admin.createSubscription(Subscription.newBuilder()
                        .setName(SUBSCRIPTION_PREFIX + subscription)
                        .setTopic(TOPIC)
                        .setAckDeadlineSeconds((int) ACK_DEADLINE.toSeconds())
                        .setEnableMessageOrdering(true)
                        .setEnableExactlyOnceDelivery(subscription.equals(EXACTLY_ONCE))
                        .build());
            } catch (AlreadyExistsException e) {
                // The client has retried a request that took effect.
            }
        }
    }

    @Override
    public void start() {
        for (String client : List.of("a", "b")) {
            startClient("publisher-" + client, new Sender(client));
            SUBSCRIPTIONS.forEach(subscription -> startClient(subscription + "-" + client, new Receiver(subscription)));
        }
    }

    @Override
    public void readAll() {
        heardNanos = System.nanoTime();
        List<Receiver> receivers = SUBSCRIPTIONS.stream().map(Receiver::new).toList();
        try {
            repeatUntil(
                    () -> System.nanoTime() - heardNanos >= SILENCE.toNanos() && processed.containsAll(confirmed),
                    PATIENCE,
                    () -> receivers.forEach(receiver -> receiver.take(nothingRare())));
        } finally {
            receivers.forEach(Receiver::close);
        }
        history().observe("pubsub-end", SUBSCRIPTIONS);
    }

    private BalancedChannel newChannel() {
        return new BalancedChannel(environment(), choices.nextLong(), new PubSubArrivals(history()));
    }

    @Override
    public void close() throws IOException {
        super.close();
        channel.shutdownNow();
        executor.shutdownNow();
    }

    /** Publishes a few messages of one key at a time. No other publisher uses its keys. */
    private final class Sender implements Step {
        private final String keyPrefix;
        private final Publisher publisher;

        Sender(String keyPrefix) {
            this.keyPrefix = keyPrefix;
            try {
                publisher = google.publisher(TOPIC)
                        .setEnableMessageOrdering(true)
                        .setRetrySettings(RETRIES)
                        .setExecutorProvider(FixedExecutorProvider.create(executor))
                        .build();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void take(Random random) {
            String key = random.nextInt(NO_KEY_ONE_IN) == 0 ? "" : keyPrefix + random.nextInt(KEYS_PER_PUBLISHER);
            List<Long> values = nextValues(1 + random.nextInt(BATCH_MAX));
            List<Object> asked = List.of(key, values);
            long process = history().newProcess();
            history().invoke(process, "pubsub-publish", asked);
            long began = System.nanoTime();
            try {
                publish(key, values, random).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
                if (history().complete(process, Type.OK, "pubsub-publish", asked)) {
                    for (String subscription : SUBSCRIPTIONS) {
                        values.forEach(value -> confirmed.add(new Copy(subscription, value)));
                    }
                }
                succeeded(began);
            } catch (ExecutionException | CancellationException | TimeoutException e) {
                history().complete(process, Type.INFO, "pubsub-publish", asked, error(e));
                publisher.resumePublish(key);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted", e);
            }
            pause(PAUSE_MS);
        }

        private ApiFuture<List<String>> publish(String key, List<Long> values, Random random) {
            return ApiFutures.allAsList(values.stream()
                    .map(value -> publisher.publish(PubsubMessage.newBuilder()
                            .setOrderingKey(key)
                            .setData(ByteString.copyFrom(value(value, 0, random)))
                            .build()))
                    .toList());
        }
    }

    /** Keeps a subscriber running. The run fails if the subscriber gives up, as it does after a status that it does not retry. */
    private final class Receiver implements Step {
        private final String subscription;
        private BalancedChannel own = newChannel();
        private Subscriber subscriber;

        Receiver(String subscription) {
            this.subscription = subscription;
            subscriber = subscribe();
        }

        private Subscriber subscribe() {
            Subscriber started = new GoogleClients(own)
                    .subscriberWithAckResponse(SUBSCRIPTION_PREFIX + subscription, this::receive)
                    .setMaxDurationPerAckExtensionDuration(ACK_DEADLINE)
                    .setExecutorProvider(FixedExecutorProvider.create(executor))
                    .setSystemExecutorProvider(FixedExecutorProvider.create(executor))
                    .build();
            started.startAsync().awaitRunning();
            return started;
        }

        private void receive(PubsubMessage message, AckReplyConsumerWithResponse reply) {
            heardNanos = System.nanoTime();
            long value = number(message.getData().toByteArray());
            boolean isProcessed = isStopping() || choices.nextInt(NACK_ONE_IN) != 0;
            String key = message.getOrderingKey();
            history()
                    .observe(
                            "pubsub-receive",
                            List.of(
                                    subscription,
                                    key,
                                    value,
                                    message.getMessageId(),
                                    isProcessed,
                                    PubSubArrivals.of(message)));
            if (!isProcessed) {
                reply.nack();
                return;
            }
            processed.add(new Copy(subscription, value));
            if (subscription.equals(EXACTLY_ONCE)) {
                acknowledge(List.of(subscription, message.getMessageId()), reply);
            } else {
                reply.ack();
            }
        }

        private void acknowledge(List<String> asked, AckReplyConsumerWithResponse reply) {
            long process = history().newProcess();
            history().invoke(process, "pubsub-ack", asked);
            ApiFutureCallback<AckResponse> completion = new ApiFutureCallback<>() {
                @Override
                public void onSuccess(AckResponse response) {
                    Type type = response == AckResponse.SUCCESSFUL ? Type.OK : Type.INFO;
                    history().complete(process, type, "pubsub-ack", asked, Map.of("response", response.name()));
                }

                @Override
                public void onFailure(Throwable failure) {
                    history().complete(process, Type.INFO, "pubsub-ack", asked, error(failure));
                }
            };
            ApiFutures.addCallback(reply.ack(), completion, Runnable::run);
        }

        @Override
        public void take(Random random) {
            if (subscriber.state() == ApiService.State.FAILED) {
                throw new IllegalStateException(
                        "a subscriber of " + subscription + " gave up", subscriber.failureCause());
            }
            if (random.nextInt(RESTART_ONE_IN) == 0) {
                close();
                own = newChannel();
                subscriber = subscribe();
            }
            pause(PAUSE_MS);
        }

        /** A subscriber that stops between two attempts to connect still opens its stream, and takes messages that it never reads. */
        @Override
        public void close() {
            subscriber.stopAsync();
            own.shutdownNow();
        }
    }
}
