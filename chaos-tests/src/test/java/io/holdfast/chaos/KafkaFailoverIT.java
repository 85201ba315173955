package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Position;
import io.holdfast.client.SeekTarget;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Kafka's groups while their coordinator moves to another node. */
@Tag("both-engines")
class KafkaFailoverIT extends KafkaCluster {
    private static Admin admin;

    @BeforeAll
    static void start() throws IOException {
        shareForKafka(3, List.of());
        admin = Admin.create(settings(Map.of("default.api.timeout.ms", (int) TestCluster.PATIENCE.toMillis())));
    }

    @AfterAll
    static void closeAdmin() {
        admin.close();
    }

    @BeforeEach
    void startKilled() {
        cluster.startKilled();
    }

    /** A member of a group that reads the topic with the name of the group. */
    private static KafkaConsumer<String, String> member(String group, Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("group.id", group);
        settings.put("auto.offset.reset", "earliest");
        settings.put("enable.auto.commit", false);
        KafkaConsumer<String, String> consumer = consumer(settings);
        consumer.subscribe(List.of(group));
        return consumer;
    }

    /** The owner does not poll from before the failover until its commit, as if its handler were slow. */
    @ParameterizedTest
    @CsvSource({"classic,kill", "classic,stop", "consumer,kill"})
    void shouldLeaveAPartitionToItsOwner(String protocol, String fault) throws Exception {
        String group = protocol + "-" + fault;
        client.topics().create(group, 1, 3);
        send(group, 1);
        try (KafkaConsumer<String, String> owner = member(group, Map.of("group.protocol", protocol))) {
            poll(owner, 1);
            ConsumerGroupMetadata before = owner.groupMetadata();
            int coordinator = describe(admin, group).coordinator().id();

            if (fault.equals("kill")) {
                cluster.kill(coordinator);
            } else {
                cluster.stop(coordinator);
            }

            ConsumerGroupDescription moved = describe(admin, group);
            assertThat(moved.coordinator().id()).isNotEqualTo(coordinator);
            assertThat(moved.groupState()).isEqualTo(GroupState.STABLE);
            assertThat(moved.members()).singleElement().satisfies(member -> {
                assertThat(member.consumerId()).isEqualTo(before.memberId());
                assertThat(member.assignment().topicPartitions()).isEqualTo(Set.of(new TopicPartition(group, 0)));
            });
            cluster.start(coordinator);
            try (KafkaConsumer<String, String> second = member(group, Map.of("group.protocol", protocol))) {
                TestCluster.await("the second member", TestCluster.PATIENCE, () -> {
                    assertThat(second.poll(POLL)).isEmpty();
                    return describe(admin, group).members().size() == 2;
                });
                assertThat(second.assignment()).isEmpty();
                owner.commitSync();
                assertThat(owner.groupMetadata().memberId()).isEqualTo(before.memberId());

                owner.unsubscribe();
                send(group, 2);
                assertThat(poll(second, 2)).isEqualTo(values(2));
            }
        }
    }

    @Test
    void shouldEndTheSessionOfAMemberThatHasDiedMeanwhile() throws Exception {
        client.topics().create("died", 1, 3);
        send("died", 1);
        KafkaConsumer<String, String> dead = member("died", Map.of("session.timeout.ms", 6_000));
        poll(dead, 1);
        int coordinator = describe(admin, "died").coordinator().id();
        dead.close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.REMAIN_IN_GROUP)
                .withTimeout(Duration.ZERO));

        cluster.kill(coordinator);

        try (KafkaConsumer<String, String> next = member("died", Map.of())) {
            assertThat(poll(next, 1)).isEqualTo(values(1));
            assertThat(describe(admin, "died").members())
                    .extracting(MemberDescription::consumerId)
                    .containsExactly(next.groupMetadata().memberId());
        }
    }

    @Test
    void shouldKeepAGroupThroughAKillOfAllNodes() throws Exception {
        client.topics().create("outage", 1, 3);
        send("outage", 1);
        try (KafkaConsumer<String, String> owner = member("outage", Map.of())) {
            poll(owner, 1);
            ConsumerGroupMetadata before = owner.groupMetadata();

            cluster.kill(1, 2, 3);
            cluster.startKilled();

            owner.commitSync(TestCluster.PATIENCE);
            send("outage", 1);
            poll(owner, 1);
            assertThat(owner.groupMetadata()).isEqualTo(before);
        }
    }

    @Test
    void shouldTellAMemberOfASeekThatTheFormerCoordinatorHasStored() throws Exception {
        client.topics().create("sought", 1, 3);
        send("sought", 10);
        try (KafkaConsumer<String, String> member = member("sought", Map.of("group.protocol", "consumer"))) {
            poll(member, 10);
            member.commitSync();
            int coordinator = describe(admin, "sought").coordinator().id();

            client.consumerGroups().seek("sought", List.of(new SeekTarget("sought", null, Position.offset(7), "")));
            cluster.kill(coordinator);

            assertThat(poll(member, 3)).isEqualTo(values(10).subList(7, 10));
        }
    }
}
