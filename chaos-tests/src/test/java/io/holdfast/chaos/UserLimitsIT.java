package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import io.holdfast.client.Credentials;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Permission;
import io.holdfast.client.Permission.Action;
import io.holdfast.client.Permission.ResourceType;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.User;
import io.holdfast.client.UserLimits;
import io.holdfast.client.UserUpdate;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.ProduceRequest;
import io.holdfast.v1.ReadLastValuesRequest;
import io.holdfast.v1.RecordServiceGrpc;
import io.holdfast.v1.TopicPartition;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Users that may use only so much. */
class UserLimitsIT extends HealthyCluster {
    private static final int RECORD_BYTES = 20_000;
    private static final int RECORDS = 20;
    private static final long BYTES_PER_SECOND = 100_000;
    /** The first second's worth is free, and so is what comes last. */
    private static final Duration LEAST = Duration.ofMillis(1_500);

    @BeforeAll
    static void start() throws IOException {
        shareSecured(1, List.of());
        client.topics().create("large", 1, 1);
    }

    private static HoldfastClient limited(String user, Action action, Consumer<UserUpdate> limits) {
        client.security().createUser(user, null, List.of());
        client.security().grant(List.of(new Permission(user, action, ResourceType.TOPIC, "large")));
        client.security().updateUser(user, limits);
        return cluster.connect(
                cluster.certificates(),
                Credentials.apiKey(
                        client.security().createApiKey(user, "", null).secret()));
    }

    private static Duration timeToSend(HoldfastClient by) {
        long began = System.nanoTime();
        try (Producer producer = by.newProducer()) {
            for (int i = 0; i < RECORDS; i++) {
                producer.send(ProducerRecord.of("large", null, new byte[RECORD_BYTES]))
                        .join();
            }
        }
        return Duration.ofNanos(System.nanoTime() - began);
    }

    @Test
    void shouldSlowDownWhoPublishesTooMuch() {
        try (HoldfastClient busy =
                limited("busy", Action.PUBLISH, user -> user.publishBytesPerSecond(BYTES_PER_SECOND))) {
            assertThat(timeToSend(busy)).isGreaterThan(LEAST);
        }
    }

    @Test
    void shouldSlowDownWhoReadsTooMuch() {
        timeToSend(client);
        try (HoldfastClient curious =
                        limited("curious", Action.CONSUME, user -> user.consumeBytesPerSecond(BYTES_PER_SECOND));
                Reader reader = curious.newReader(ReaderSettings.builder("large")
                        .bytesAheadMax(RECORD_BYTES)
                        .build())) {
            long began = System.nanoTime();
            int read = 0;
            for (ReceivedRecord record : reader) {
                read += record.value() == null ? 0 : 1;
            }
            assertThat(read).isGreaterThanOrEqualTo(RECORDS);
            assertThat(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began)).isGreaterThan(LEAST.toMillis());
        }
    }

    @Test
    void shouldSlowDownWhoReadsTooManyLastValues() throws IOException {
        timeToSend(client);
        ManagedChannel channel =
                channelOf("latest", Action.CONSUME, user -> user.consumeBytesPerSecond(BYTES_PER_SECOND));
        ReadLastValuesRequest request = ReadLastValuesRequest.newBuilder()
                .setPartition(TopicPartition.newBuilder().setTopic("large"))
                .build();
        try {
            long began = System.nanoTime();
            for (int i = 0; i < RECORDS; i++) {
                assertThat(LogServiceGrpc.newBlockingStub(channel)
                                .withDeadlineAfter(TestCluster.PATIENCE)
                                .readLastValues(request)
                                .getRecordsCount())
                        .isOne();
            }
            assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThan(LEAST);
        } finally {
            channel.shutdownNow();
        }
    }

    private static ManagedChannel channelOf(String user, Action action, Consumer<UserUpdate> limits)
            throws IOException {
        limited(user, action, limits).close();
        Metadata login = new Metadata();
        login.put(
                Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER),
                "Bearer " + client.security().createApiKey(user, "", null).secret());
        ChannelCredentials tls = TlsChannelCredentials.newBuilder()
                .trustManager(cluster.certificates().resolve("ca.crt").toFile())
                .build();
        return Grpc.newChannelBuilder(cluster.address(1), tls)
                .intercept(MetadataUtils.newAttachHeadersInterceptor(login))
                .build();
    }

    @Test
    void shouldSlowDownWhoProducesTooMuch() throws IOException {
        ManagedChannel channel =
                channelOf("producing", Action.PUBLISH, user -> user.publishBytesPerSecond(BYTES_PER_SECOND));
        ProduceRequest.Builder opening = ProduceRequest.newBuilder().setTopic("large");
        opening.addRecordsBuilder().setValue(ByteString.copyFrom(new byte[RECORD_BYTES]));
        try {
            long began = System.nanoTime();
            for (int i = 0; i < RECORDS; i++) {
                assertThat(RecordServiceGrpc.newBlockingStub(channel)
                                .withDeadlineAfter(TestCluster.PATIENCE)
                                .produce(opening.build())
                                .getResultsCount())
                        .isOne();
            }
            assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThan(LEAST);
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void shouldSlowDownWhoAsksTooOften() {
        try (HoldfastClient nosy = limited("nosy", Action.DESCRIBE, user -> user.requestsPerSecond(10))) {
            long began = System.nanoTime();
            for (int i = 0; i < 30; i++) {
                nosy.topics().get("large");
            }
            assertThat(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began)).isGreaterThan(LEAST.toMillis());
        }
    }

    @Test
    void shouldRefuseFurtherConnections() {
        try (HoldfastClient first = limited("double", Action.DESCRIBE, user -> user.connections(1))) {
            first.topics().get("large");
            try (HoldfastClient second = cluster.connect(
                    cluster.certificates(),
                    Credentials.apiKey(
                            client.security().createApiKey("double", "", null).secret()))) {
                assertThatThrownBy(() -> second.topics().get("large"))
                        .isInstanceOfSatisfying(
                                HoldfastException.class,
                                refusal -> assertThat(refusal.reason()).isEqualTo(ErrorReason.QUOTA_EXCEEDED));
            }
            first.topics().get("large");
        }
    }

    @Test
    void shouldChangeOnlyTheLimitsThatAnUpdateNames() {
        client.security().createUser("careful", null, List.of());
        client.security()
                .updateUser("careful", user -> user.publishBytesPerSecond(5_000).connections(3));

        User changed = client.security()
                .updateUser("careful", user -> user.connections(0).requestsPerSecond(7));

        assertThat(changed.limits()).isEqualTo(new UserLimits(5_000, 0, 7, 0));
    }

    @Test
    void shouldChangeNothingIfTheUserHasAnotherVersion() {
        long read = client.security().createUser("contested", null, List.of()).version();
        User first = client.security()
                .updateUser("contested", user -> user.connections(3).ifVersion(read));

        assertThatThrownBy(() -> client.security()
                        .updateUser("contested", user -> user.addRole("late").ifVersion(read)))
                .isInstanceOfSatisfying(
                        HoldfastException.class, e -> assertThat(e.reason()).isEqualTo(ErrorReason.VERSION_MISMATCH));
        assertThat(client.security().users()).contains(first);
    }
}
