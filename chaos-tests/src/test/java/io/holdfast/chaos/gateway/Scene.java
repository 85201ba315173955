package io.holdfast.chaos.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.chaos.RunningCluster;
import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Position;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.SeekTarget;
import io.holdfast.client.TransactionStatus;
import io.holdfast.client.TransactionStatus.State;
import io.holdfast.client.User;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** What one row of the table works on in one protocol. Its topic, its group, its transactional id and the user that it changes all have the same name. */
final class Scene {
    final String name;
    /** Prepares, and looks at the stored result. */
    final HoldfastClient client;

    private final Gateway administrator;
    private Gateway.@Nullable Member member;
    private Gateway.@Nullable Transaction transaction;

    Scene(String name, HoldfastClient client, Gateway administrator) {
        this.name = name;
        this.client = client;
        this.administrator = administrator;
    }

    /** What Pulsar's clients append to the name of the topic, for each of its partitions. */
    List<String> pulsarSuffixes() {
        int count = client.topics().list(name).stream()
                .filter(topic -> topic.name().equals(name))
                .mapToInt(topic -> topic.config().partitions())
                .sum();
        return count < 2
                ? List.of("")
                : IntStream.range(0, count)
                        .mapToObj(index -> "-partition-" + index)
                        .toList();
    }

    /** With the records a and b. */
    void createTopic() {
        client.topics().create(name, 1, 1);
        publish("a");
        publish("b");
    }

    private void publish(String value) {
        Patience.await(() -> administrator.publish(name, value));
    }

    /** With the committed offset 1. */
    void createGroup() {
        createTopic();
        client.consumerGroups().create(name, ConsumerGroupConfig.builder().build());
        client.consumerGroups().seek(name, List.of(new SeekTarget(name, 0, Position.offset(1), "")));
    }

    void createMember() {
        createGroup();
        Patience.await(() -> member = administrator.join(name, name));
    }

    Gateway.Member member() {
        return Objects.requireNonNull(member);
    }

    void createQueue() {
        createTopic();
        client.queueGroups()
                .create(
                        name,
                        name,
                        QueueGroupConfig.builder().start(Position.offset(0)).build());
    }

    void createTransactionalId() {
        createTopic();
        Patience.await(() -> transaction = administrator.openTransactionalId(name));
    }

    /** With the record c. */
    void createTransaction() {
        createTransactionalId();
        Patience.await(() -> administrator.publishIn(transaction(), name, "c"));
    }

    Gateway.Transaction transaction() {
        return Objects.requireNonNull(transaction);
    }

    TransactionStatus transactionStatus() {
        return client.transactions().describe(name).status();
    }

    /** Empty while the transaction is open. Waits if it is ending. */
    List<String> valuesAfterTransaction() {
        RunningCluster.await(
                "the transaction to settle",
                RunningCluster.PATIENCE,
                () -> Set.of(State.IDLE, State.OPEN)
                        .contains(transactionStatus().state()));
        return transactionStatus().state() == State.OPEN ? List.of() : values();
    }

    void createUser() {
        client.security().createUser(name, null, List.of());
    }

    void createConsumer() {
        createUser();
        administrator.grantConsume(name, name);
    }

    List<String> values() {
        List<String> values = new ArrayList<>();
        try (Reader reader = client.newReader(ReaderSettings.of(name))) {
            reader.forEach(record -> values.add(new String(record.value(), UTF_8)));
        }
        return values;
    }

    List<Integer> partitionCounts() {
        return client.topics().list(name).stream()
                .filter(topic -> topic.name().equals(name))
                .map(topic -> topic.config().partitions())
                .toList();
    }

    User user() {
        return client.security().users().stream()
                .filter(user -> user.name().equals(name))
                .findAny()
                .orElseThrow();
    }
}
