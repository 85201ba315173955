package io.holdfast.chaos;

import static io.holdfast.chaos.PubSubProject.assertCode;
import static io.holdfast.chaos.PubSubProject.message;
import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.auth.ApiKeyCredentials;
import com.google.auth.Credentials;
import com.google.auth.oauth2.AccessToken;
import com.google.auth.oauth2.OAuth2Credentials;
import com.google.cloud.pubsub.v1.AckReplyConsumer;
import com.google.cloud.pubsub.v1.Subscriber;
import com.google.common.collect.Lists;
import com.google.protobuf.util.Timestamps;
import com.google.pubsub.v1.DetachSubscriptionRequest;
import com.google.pubsub.v1.PubsubMessage;
import com.google.pubsub.v1.SeekRequest;
import com.google.pubsub.v1.Subscription;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.grpc.Status.Code;
import io.holdfast.client.Permission;
import io.holdfast.client.Permission.Action;
import io.holdfast.client.Permission.ResourceType;
import io.holdfast.client.PushConfig;
import io.holdfast.client.PushFormat;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.UserUpdate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Google's Java client with TLS, through a follower. The publisher has an API key, and the subscriber a token of an identity provider. */
class PubSubSecurityIT extends HealthyCluster {
    private static final String ISSUER = "the provider";
    private static final String PREFIX = "sso.";
    private static final int BYTES_PER_SECOND = 10_000;
    /** Takes two seconds beyond the first one, which is free. */
    private static final String LARGE = "x".repeat(3 * BYTES_PER_SECOND);

    private static final Duration LEAST = Duration.ofMillis(1600);

    private static ECKey providerKey;
    private static int projects;

    private final String id = "shop" + ++projects;
    private final String publishingUser = id + "-publisher";
    private final String subscribingUser = PREFIX + id + "-subscriber";
    private final Permission membership =
            new Permission(subscribingUser, Action.CONSUME, ResourceType.GROUP, id + ".billing");
    private int node = 1;
    private String topic;
    private String subscription;
    private PubSubProject publisher;
    private PubSubProject subscriber;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        providerKey = new ECKeyGenerator(Curve.P_256).generate();
        Path keys = Files.writeString(folder.resolve("keys.json"), new JWKSet(providerKey.toPublicJWK()).toString());
        shareSecured(
                3,
                List.of(
                        "security.tokens.keys=" + keys,
                        "security.tokens.issuer=" + ISSUER,
                        "push.allowed-hosts=127.0.0.1"));
        client.security().createUser(PREFIX + "boss", null, List.of("administrator"));
    }

    @BeforeEach
    void createProject() throws Exception {
        client.security().createUser(publishingUser, null, List.of());
        client.security().createUser(subscribingUser, null, List.of());
        client.security()
                .grant(List.of(
                        new Permission(publishingUser, Action.PUBLISH, ResourceType.TOPIC, id + ".orders"),
                        new Permission(subscribingUser, Action.CONSUME, ResourceType.TOPIC, id + ".orders"),
                        membership));
        String key = client.security()
                .createApiKey(publishingUser, "for a test", null)
                .secret();
        try (PubSubProject boss = connect(token("boss"))) {
            topic = boss.createTopic("orders");
            subscription = boss.subscribe(topic, "billing", settings -> {});
        }
        node = cluster.leaderOf(client, id + ".orders", 0) % 3 + 1;
        publisher = connect(ApiKeyCredentials.create(key));
        subscriber = connect(token(id + "-subscriber"));
        refreshMetadata();
    }

    @AfterEach
    void closeProject() {
        publisher.close();
        subscriber.close();
    }

    @Test
    void shouldDeliverUntilThePermissionIsRevoked() {
        publisher.publish(topic, message("pulled"));
        assertThat(subscriber.take(subscription, 1)).containsExactly("pulled");
        publisher.publish(topic, message("streamed"));

        Subscriber stream = subscriber.start(subscriber.clients.subscriber(subscription, (message, reply) -> {
            reply.ack();
            client.security().revoke(List.of(membership));
        }));

        assertDenied(() -> stream.awaitTerminated(PATIENCE.toSeconds(), TimeUnit.SECONDS));
        assertThat(client.security().permissions(subscribingUser)).doesNotContain(membership);
    }

    @Test
    void shouldRefuseWhatIsNotPermitted() {
        SeekRequest seek = SeekRequest.newBuilder()
                .setSubscription(subscription)
                .setTime(Timestamps.EPOCH)
                .build();
        DetachSubscriptionRequest detach = DetachSubscriptionRequest.newBuilder()
                .setSubscription(subscription)
                .build();

        assertDenied(() -> publisher.pull(subscription, 1));
        assertDenied(() -> publisher.listenUntilFailure(subscription));
        assertDenied(() -> publisher.topics.deleteTopic(topic));
        assertDenied(() -> publisher.publish(topic + "-missing", message("a")));
        assertDenied(() -> subscriber.publish(topic, message("a")));
        assertDenied(() -> subscriber.subscriptions.seek(seek));
        assertDenied(() -> subscriber.subscriptions.createSnapshot(subscriber.name("snapshots/own"), subscription));
        assertDenied(() -> subscriber.topics.detachSubscription(detach));
        assertThat(publisher.topics.listTopicSubscriptions(topic).iterateAll()).isEmpty();
    }

    @Test
    void shouldHideTheSecretOfAPushEndpoint() throws IOException {
        try (Webhook hook = new Webhook()) {
            client.queueGroups()
                    .update(
                            id + ".orders",
                            id + ".billing",
                            QueueGroupConfig.builder()
                                    .push(new PushConfig(hook.url("/in?token=secret"), PushFormat.RAW, null))
                                    .build());

            List<Subscription> seen = Lists.newArrayList(
                    subscriber.subscriptions.listSubscriptions("projects/" + id).iterateAll());
            seen.add(subscriber.subscriptions.getSubscription(subscription));

            assertThat(seen)
                    .map(one -> one.getPushConfig().getPushEndpoint())
                    .containsExactly(hook.url("/<hidden>"), hook.url("/<hidden>"));
        }
    }

    @Test
    void shouldRefuseWrongCredentials() throws Exception {
        for (Credentials wrong :
                List.of(ApiKeyCredentials.create("wrong"), token("unknown"), token("admin"), token(publishingUser))) {
            try (PubSubProject stranger = connect(wrong)) {
                assertCode(Code.UNAUTHENTICATED, () -> stranger.publish(topic, message("a")));
                assertCode(Code.UNAUTHENTICATED, () -> stranger.listenUntilFailure(subscription));
            }
        }
    }

    @Test
    void shouldDelayAfterThePublishRate() throws Exception {
        limit(publishingUser, user -> user.publishBytesPerSecond(BYTES_PER_SECOND));

        assertDelayed(messageId -> {});
    }

    @Test
    void shouldDelayPullsAfterTheConsumeRate() throws Exception {
        limit(subscribingUser, user -> user.consumeBytesPerSecond(BYTES_PER_SECOND));

        assertDelayed(messageId -> subscriber.pull(subscription, 1));
    }

    @Test
    void shouldDelayAStreamAfterTheConsumeRate() throws Exception {
        limit(subscribingUser, user -> user.consumeBytesPerSecond(BYTES_PER_SECOND));
        List<PubsubMessage> received = subscriber.listen(subscription, AckReplyConsumer::ack);

        assertDelayed(messageId -> await(
                "the message",
                PATIENCE,
                () -> received.stream().anyMatch(one -> one.getMessageId().equals(messageId))));
    }

    private void limit(String user, Consumer<UserUpdate> limits) throws Exception {
        client.security().updateUser(user, limits);
        refreshMetadata();
    }

    /** A node refreshes its metadata, with users and limits, before it reports NOT_FOUND. */
    private void refreshMetadata() throws Exception {
        try (PubSubProject boss = connect(token("boss"))) {
            assertCode(Code.NOT_FOUND, () -> boss.topics.getTopic(topic + "-missing"));
        }
    }

    private void assertDelayed(Consumer<String> receive) {
        Instant earliest = Instant.now().plus(LEAST);
        List.of(LARGE, "second", "third").forEach(text -> receive.accept(publisher.publish(topic, message(text))));
        assertThat(Instant.now()).isAfter(earliest);
    }

    private static void assertDenied(ThrowingCallable call) {
        assertCode(Code.PERMISSION_DENIED, call);
    }

    private PubSubProject connect(Credentials credentials) throws IOException {
        return PubSubProject.secured(cluster, node, id, credentials);
    }

    private static Credentials token(String user) throws JOSEException {
        SignedJWT token = new SignedJWT(
                new JWSHeader(JWSAlgorithm.ES256),
                new JWTClaimsSet.Builder()
                        .subject(user)
                        .issuer(ISSUER)
                        .audience("holdfast")
                        .expirationTime(Date.from(Instant.now().plusSeconds(3600)))
                        .build());
        token.sign(new ECDSASigner(providerKey));
        return OAuth2Credentials.create(
                AccessToken.newBuilder().setTokenValue(token.serialize()).build());
    }
}
