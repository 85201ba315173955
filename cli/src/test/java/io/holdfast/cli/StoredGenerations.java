package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberToRemove;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * From level 5 on: two classic groups of Kafka, which read the topic with the name of the first. The first is stable, with one member. The
 * second has lost one of two members, and waits for the other to join again.
 */
record StoredGenerations(String kafka, String group) {
    private static final int HALF_AN_HOUR_MS = 1_800_000;

    void write() throws ExecutionException, InterruptedException {
        KafkaConsumer<String, String> member = subscribe(group, "instance");
        while (member.assignment().isEmpty()) {
            member.poll(Duration.ofMillis(100));
        }
        closeAsMember(member);
        writeJoining();
    }

    private void writeJoining() throws ExecutionException, InterruptedException {
        List<KafkaConsumer<String, String>> members =
                List.of(subscribe(joining(), "stays"), subscribe(joining(), "leaves"));
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", kafka))) {
            while (members.stream().anyMatch(member -> member.groupMetadata().generationId() < 0)
                    || describe(admin, joining()).groupState() != GroupState.STABLE) {
                members.forEach(member -> member.poll(Duration.ofMillis(100)));
            }
            members.forEach(StoredGenerations::closeAsMember);
            admin.removeMembersFromConsumerGroup(
                            joining(), new RemoveMembersFromConsumerGroupOptions(List.of(new MemberToRemove("leaves"))))
                    .all()
                    .get();
        }
    }

    private String joining() {
        return group + "-joining";
    }

    private KafkaConsumer<String, String> subscribe(String name, String instance) {
        KafkaConsumer<String, String> member = new KafkaConsumer<>(
                Map.ofEntries(
                        Map.entry("bootstrap.servers", kafka),
                        Map.entry("group.id", name),
                        Map.entry("group.instance.id", instance),
                        Map.entry("client.id", "client"),
                        Map.entry("enable.auto.commit", false),
                        Map.entry("session.timeout.ms", HALF_AN_HOUR_MS),
                        Map.entry("max.poll.interval.ms", HALF_AN_HOUR_MS)),
                new StringDeserializer(),
                new StringDeserializer());
        member.subscribe(List.of(group));
        return member;
    }

    private static void closeAsMember(KafkaConsumer<String, String> member) {
        member.close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.REMAIN_IN_GROUP));
    }

    private static ConsumerGroupDescription describe(Admin admin, String name)
            throws ExecutionException, InterruptedException {
        return admin.describeConsumerGroups(List.of(name)).all().get().get(name);
    }

    void assertKept() throws ExecutionException, InterruptedException {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", kafka))) {
            ConsumerGroupDescription described = describe(admin, group);
            assertThat(described.groupState()).isEqualTo(GroupState.STABLE);
            assertThat(described.members()).singleElement().satisfies(member -> {
                assertThat(member.clientId()).isEqualTo("client");
                assertThat(member.groupInstanceId()).contains("instance");
                assertThat(member.assignment().topicPartitions()).containsExactly(new TopicPartition(group, 0));
            });
            ConsumerGroupDescription waiting = describe(admin, joining());
            assertThat(waiting.groupState()).isEqualTo(GroupState.PREPARING_REBALANCE);
            assertThat(waiting.members())
                    .map(member -> member.groupInstanceId().orElseThrow())
                    .containsExactly("stays");
        }
    }
}
