package io.holdfast.chaos;

import static io.holdfast.chaos.PubSubProject.ackIds;
import static io.holdfast.chaos.PubSubProject.message;
import static io.holdfast.chaos.PubSubProject.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.api.client.http.javanet.NetHttpTransport;
import com.google.api.gax.core.CredentialsProvider;
import com.google.api.gax.core.FixedCredentialsProvider;
import com.google.api.gax.rpc.NotFoundException;
import com.google.api.gax.rpc.TransportChannelProvider;
import com.google.auth.ApiKeyCredentials;
import com.google.cloud.pubsub.v1.SubscriptionAdminClient;
import com.google.cloud.pubsub.v1.SubscriptionAdminSettings;
import com.google.cloud.pubsub.v1.TopicAdminClient;
import com.google.cloud.pubsub.v1.TopicAdminSettings;
import com.google.protobuf.util.FieldMaskUtil;
import com.google.pubsub.v1.DetachSubscriptionRequest;
import com.google.pubsub.v1.ListTopicsRequest;
import com.google.pubsub.v1.PushConfig;
import com.google.pubsub.v1.ReceivedMessage;
import com.google.pubsub.v1.SeekRequest;
import com.google.pubsub.v1.Snapshot;
import com.google.pubsub.v1.Subscription;
import com.google.pubsub.v1.Topic;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Google's REST client for Java, which compresses its requests, on the gRPC port of a secured node. */
class PubSubRestIT extends HealthyCluster {
    private static String key;
    private static TopicAdminClient topics;
    private static SubscriptionAdminClient subscriptions;

    @BeforeAll
    static void start() throws IOException, GeneralSecurityException {
        shareSecured(1, List.of());
        client.security().createUser("boss", null, List.of("administrator"));
        key = client.security().createApiKey("boss", "for a test", null).secret();
        CredentialsProvider credentials = FixedCredentialsProvider.create(ApiKeyCredentials.create(key));
        topics = TopicAdminClient.create(TopicAdminSettings.newHttpJsonBuilder()
                .setTransportChannelProvider(transport())
                .setCredentialsProvider(credentials)
                .build());
        subscriptions = SubscriptionAdminClient.create(SubscriptionAdminSettings.newHttpJsonBuilder()
                .setTransportChannelProvider(transport())
                .setCredentialsProvider(credentials)
                .build());
    }

    private static TransportChannelProvider transport() throws IOException, GeneralSecurityException {
        try (InputStream authority = Files.newInputStream(cluster.certificates().resolve("ca.crt"))) {
            return TopicAdminSettings.defaultHttpJsonTransportProviderBuilder()
                    .setEndpoint(cluster.address(1))
                    .setHttpTransport(new NetHttpTransport.Builder()
                            .trustCertificatesFromStream(authority)
                            .build())
                    .build();
        }
    }

    @AfterAll
    static void closeClients() {
        topics.close();
        subscriptions.close();
    }

    @Test
    void shouldManageResources() {
        Topic topic = topics.createTopic("projects/admin/topics/a+b~c%41");
        Topic other = topics.createTopic("projects/admin/topics/other");
        assertThat(topic.getName()).endsWith("/a+b~c%41");
        assertThatThrownBy(() -> topics.createTopic(other))
                .rootCause()
                .hasMessageContainingAll("409", "ALREADY_EXISTS");
        Topic labelled = topic.toBuilder().putLabels("team", "sales").build();
        topics.updateTopic(labelled, FieldMaskUtil.fromString("labels"));
        ListTopicsRequest oneByOne = ListTopicsRequest.newBuilder()
                .setProject("projects/admin")
                .setPageSize(1)
                .build();
        assertThat(topics.listTopics(oneByOne).iterateAll()).containsExactly(labelled, other);

        String name = "projects/admin/subscriptions/mail";
        Subscription longer =
                subscribe(name, topic).toBuilder().setAckDeadlineSeconds(600).build();
        subscriptions.updateSubscription(longer, FieldMaskUtil.fromString("ack_deadline_seconds"));
        subscriptions.modifyPushConfig(name, PushConfig.getDefaultInstance());
        assertThat(subscriptions.listSubscriptions("projects/admin").iterateAll())
                .containsExactly(longer);
        assertThat(topics.listTopicSubscriptions(topic.getName()).iterateAll()).containsExactly(name);

        topics.detachSubscription(
                DetachSubscriptionRequest.newBuilder().setSubscription(name).build());
        assertThat(subscriptions.getSubscription(name).getDetached()).isTrue();
        subscriptions.deleteSubscription(name);
        topics.deleteTopic(topic.getName());
        assertThatThrownBy(() -> topics.getTopic(topic.getName())).isInstanceOf(NotFoundException.class);
    }

    @Test
    void shouldDeliverAndSeek() {
        Topic topic = topics.createTopic("projects/shop/topics/orders");
        String name = subscribe("projects/shop/subscriptions/mail", topic).getName();
        Snapshot snapshot = subscriptions.createSnapshot("projects/shop/snapshots/start", name);
        topics.publish(topic.getName(), List.of(message("Zürich").build()));

        subscriptions.modifyAckDeadline(name, ackIds(pull(name)), 0);
        subscriptions.acknowledge(name, ackIds(pull(name)));
        // This pull waits beyond the time that gRPC gives a connection for its handshake.
        assertThat(pull(name)).isEmpty();
        subscriptions.seek(SeekRequest.newBuilder()
                .setSubscription(name)
                .setSnapshot(snapshot.getName())
                .build());

        assertThat(texts(pull(name))).containsExactly("Zürich");
        subscriptions.deleteSnapshot(snapshot.getName());
    }

    @Test
    void shouldGuardThePortAndServeOnlyPubSub() {
        String port = "https://" + cluster.address(1);
        String list = port + "/v1/projects/none/topics";
        HttpCaller anonymous = HttpCaller.trusting(cluster).withoutHttp2();
        HttpCaller boss = anonymous.with("Authorization", "Bearer " + key);

        assertThat(boss.get(1, list).status()).isEqualTo(200);
        assertThat(anonymous.get(1, list).status()).isEqualTo(401);
        assertThat(boss.with("Origin", "https://other.invalid").get(1, list).status())
                .isEqualTo(403);
        assertThatThrownBy(() -> boss.get(1, list.replace("https:", "http:"))).hasCauseInstanceOf(IOException.class);
        assertThat(anonymous.get(1, port + "/").response().body()).startsWith("Ok");
        assertThat(List.of("/v1/topics", "/v1/session", "/metrics", "/ws", "/index.html"))
                .map(path -> boss.get(1, port + path).status())
                .containsOnly(404);
    }

    private static Subscription subscribe(String name, Topic topic) {
        return subscriptions.createSubscription(name, topic.getName(), PushConfig.getDefaultInstance(), 500);
    }

    private static List<ReceivedMessage> pull(String subscription) {
        return subscriptions.pull(subscription, 10).getReceivedMessagesList();
    }
}
