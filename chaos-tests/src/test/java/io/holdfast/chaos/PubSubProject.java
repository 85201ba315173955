package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.api.core.ApiFutures;
import com.google.api.core.ApiService;
import com.google.api.gax.core.CredentialsProvider;
import com.google.api.gax.core.FixedCredentialsProvider;
import com.google.api.gax.core.NoCredentialsProvider;
import com.google.auth.Credentials;
import com.google.cloud.pubsub.v1.AckReplyConsumer;
import com.google.cloud.pubsub.v1.Publisher;
import com.google.cloud.pubsub.v1.Subscriber;
import com.google.cloud.pubsub.v1.SubscriptionAdminClient;
import com.google.cloud.pubsub.v1.TopicAdminClient;
import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;
import com.google.pubsub.v1.PubsubMessage;
import com.google.pubsub.v1.ReceivedMessage;
import com.google.pubsub.v1.Subscription;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** What a test does in one project with Google's Java client. Closing it stops its publishers and subscribers. One thread. */
public final class PubSubProject implements AutoCloseable {
    public final String id;
    public final TopicAdminClient topics;
    public final SubscriptionAdminClient subscriptions;

    final GoogleClients clients;

    private final ManagedChannel channel;
    private final Map<String, Publisher> publishers = new HashMap<>();
    private final List<Subscriber> subscribers = new ArrayList<>();

    private PubSubProject(String id, ManagedChannelBuilder<?> channel, CredentialsProvider credentials) {
        this.id = id;
        this.channel =
                channel.maxInboundMessageSize(20 << 20).build(); // as in the channels that the client creates itself
        this.clients = new GoogleClients(this.channel, credentials);
        this.topics = clients.topics();
        this.subscriptions = clients.subscriptions();
    }

    static PubSubProject plain(String address, String id) {
        return new PubSubProject(
                id, ManagedChannelBuilder.forTarget(address).usePlaintext(), NoCredentialsProvider.create());
    }

    public static PubSubProject secured(RunningCluster cluster, int node, String id, Credentials credentials)
            throws IOException {
        ChannelCredentials tls = TlsChannelCredentials.newBuilder()
                .trustManager(cluster.certificates().resolve("ca.crt").toFile())
                .build();
        return new PubSubProject(
                id, Grpc.newChannelBuilder(cluster.address(node), tls), FixedCredentialsProvider.create(credentials));
    }

    public static PubsubMessage.Builder message(String text) {
        return PubsubMessage.newBuilder().setData(ByteString.copyFromUtf8(text));
    }

    public static List<String> texts(List<ReceivedMessage> pulled) {
        return pulled.stream()
                .map(one -> one.getMessage().getData().toStringUtf8())
                .toList();
    }

    static List<String> ackIds(List<ReceivedMessage> pulled) {
        return pulled.stream().map(ReceivedMessage::getAckId).toList();
    }

    public static void assertCode(Code code, ThrowingCallable call) {
        assertThatThrownBy(call)
                .satisfies(failure -> assertThat(Status.fromThrowable(failure).getCode())
                        .as(failure.toString())
                        .isEqualTo(code));
    }

    /** @param path such as {@code topics/orders} */
    public String name(String path) {
        return "projects/" + id + "/" + path;
    }

    public String createTopic(String topicId) {
        return topics.createTopic(name("topics/" + topicId)).getName();
    }

    /** Unless the settings say otherwise, a pulled message does not return while a test runs. */
    public String subscribe(String topic, String subscriptionId, Consumer<Subscription.Builder> settings) {
        Subscription.Builder subscription = Subscription.newBuilder()
                .setName(name("subscriptions/" + subscriptionId))
                .setTopic(topic)
                .setAckDeadlineSeconds(600);
        settings.accept(subscription);
        return subscriptions.createSubscription(subscription.build()).getName();
    }

    /** Returns the id of the message. */
    public String publish(String topic, PubsubMessage.Builder message) {
        return publish(topic, List.of(message)).get(0);
    }

    /** The first message for a topic decides whether its publisher allows ordering keys. */
    List<String> publish(String topic, List<PubsubMessage.Builder> messages) {
        Publisher publisher = publishers.computeIfAbsent(
                topic,
                name -> newPublisher(name, !messages.get(0).getOrderingKey().isEmpty()));
        return Futures.getUnchecked(ApiFutures.allAsList(
                messages.stream().map(one -> publisher.publish(one.build())).toList()));
    }

    private Publisher newPublisher(String topic, boolean isOrdered) {
        try {
            return clients.publisher(topic).setEnableMessageOrdering(isOrdered).build();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Pulls until at least that many messages have arrived. */
    public List<ReceivedMessage> pull(String subscription, int count) {
        List<ReceivedMessage> pulled = new ArrayList<>();
        await(count + " messages", PATIENCE, () -> {
            pulled.addAll(subscriptions.pull(subscription, 100).getReceivedMessagesList());
            return pulled.size() >= count;
        });
        return pulled;
    }

    /** Pulls and acknowledges. */
    public List<String> take(String subscription, int count) {
        List<ReceivedMessage> pulled = pull(subscription, count);
        subscriptions.acknowledge(subscription, ackIds(pulled));
        return texts(pulled);
    }

    /** Starts a subscriber. Returns the growing list of its messages. */
    public List<PubsubMessage> listen(String subscription, Consumer<AckReplyConsumer> answer) {
        List<PubsubMessage> received = new CopyOnWriteArrayList<>();
        start(clients.subscriber(subscription, (message, reply) -> {
            received.add(message);
            answer.accept(reply);
        }));
        return received;
    }

    /** Throws the failure that ends a subscriber. */
    public void listenUntilFailure(String subscription) throws TimeoutException {
        listenUntilFailure(subscription, () -> {});
    }

    public void listenUntilFailure(String subscription, Runnable onMessage) throws TimeoutException {
        start(clients.subscriber(subscription, (message, reply) -> {
                    reply.ack();
                    onMessage.run();
                }))
                .awaitTerminated(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    /** The subscriber can stop only after it has answered all its messages. */
    Subscriber start(Subscriber.Builder settings) {
        Subscriber subscriber = settings.build();
        subscribers.add(subscriber);
        subscriber.startAsync();
        return subscriber;
    }

    @Override
    public void close() {
        try (topics;
                subscriptions) {
            publishers.values().forEach(Publisher::shutdown);
            subscribers.forEach(Subscriber::stopAsync);
            await(
                    "the subscribers to stop",
                    PATIENCE,
                    () -> subscribers.stream().noneMatch(one -> one.state() == ApiService.State.STOPPING));
        } finally {
            channel.shutdownNow();
        }
    }
}
