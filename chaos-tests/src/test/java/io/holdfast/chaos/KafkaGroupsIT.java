package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.ErrorReason;
import io.holdfast.client.GroupConsumer;
import io.holdfast.client.GroupConsumerSettings;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Position;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.SchemaDefinition;
import io.holdfast.client.SchemaFormat;
import io.holdfast.client.SeekTarget;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.MemberToRemove;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InconsistentGroupProtocolException;
import org.apache.kafka.common.errors.InvalidRegularExpression;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Consumers with Kafka's newer group protocol, which are members of the same groups as Holdfast's consumers. */
@Tag("both-engines")
class KafkaGroupsIT extends KafkaCluster {
    @BeforeAll
    static void start() throws IOException {
        shareForKafka(3, List.of());
    }

    private static KafkaConsumer<String, String> member(String group) {
        Map<String, Object> settings = new HashMap<>();
        settings.put("group.id", group);
        settings.put("group.protocol", "consumer");
        settings.put("auto.offset.reset", "earliest");
        settings.put("enable.auto.commit", false);
        settings.put("allow.auto.create.topics", false);
        return consumer(settings);
    }

    private static void poll(KafkaConsumer<String, String> consumer, List<String> values) {
        for (ConsumerRecord<String, String> record : consumer.poll(POLL)) {
            values.add(record.value());
        }
        consumer.commitSync();
    }

    /** One member speaks Kafka's protocol, the other Holdfast's. Together they have all partitions, and no record twice. */
    @Test
    void shouldShareAGroupWithHoldfastsConsumers() throws Exception {
        client.topics().create("mixed", 4, 3);
        send("mixed", 100);
        List<String> seen = new ArrayList<>();
        try (KafkaConsumer<String, String> kafkas = member("both")) {
            kafkas.subscribe(List.of("mixed", "not-there-yet"));
            TestCluster.await("the first member to read everything", TestCluster.PATIENCE, () -> {
                poll(kafkas, seen);
                return kafkas.assignment().size() == 4 && seen.size() >= 100;
            });
            try (GroupConsumer own = client.newGroupConsumer(GroupConsumerSettings.of("both", "mixed"))) {
                TestCluster.await("both to have a half", TestCluster.PATIENCE, () -> {
                    poll(kafkas, seen);
                    own.poll(POLL).forEach(record -> seen.add(new String(record.value(), UTF_8)));
                    return kafkas.assignment().size() == 2 && own.assignment().size() == 2;
                });
                assertThat(client.consumerGroups().describe("both").members()).hasSize(2);
                Set<Integer> partitions = new HashSet<>();
                kafkas.assignment().forEach(one -> partitions.add(one.partition()));
                own.assignment().forEach(one -> partitions.add(one.partition()));
                assertThat(partitions).hasSize(4);
                send("mixed", 100);
                TestCluster.await("the rest", TestCluster.PATIENCE, () -> {
                    poll(kafkas, seen);
                    for (ReceivedRecord record : own.poll(POLL)) {
                        seen.add(new String(record.value(), UTF_8));
                    }
                    return seen.size() >= 200;
                });
            }
            assertThat(seen).hasSize(200).containsAll(values(100));
            TestCluster.await("the remaining member to have everything", TestCluster.PATIENCE, () -> {
                poll(kafkas, seen);
                return kafkas.assignment().size() == 4;
            });
        }
        assertThat(client.consumerGroups().describe("both").members()).isEmpty();
    }

    @Test
    void shouldCommitAlsoLowerOffsets() throws Exception {
        client.topics().create("rewound", 1, 3);
        send("rewound", 10);
        TopicPartition partition = new TopicPartition("rewound", 0);
        try (KafkaConsumer<String, String> consumer = member("rewinders")) {
            consumer.subscribe(List.of("rewound"));
            poll(consumer, 10);
            consumer.commitSync();
            assertThat(committed("rewinders")).isEqualTo(10);
            consumer.commitSync(Map.of(partition, new OffsetAndMetadata(4)));
            assertThat(committed("rewinders")).isEqualTo(4);
        }
        try (KafkaConsumer<String, String> next = member("rewinders")) {
            next.subscribe(List.of("rewound"));
            assertThat(poll(next, 6)).containsExactlyElementsOf(values(10).subList(4, 10));
        }
    }

    private static Long committed(String group) {
        return client.consumerGroups().describe(group).partitions().get(0).committed();
    }

    /** Kafka's consumers look for the committed offset only when they get a partition. */
    @Test
    void shouldStartAgainWhereAnOperatorSetsTheOffset() throws Exception {
        client.topics().create("sought", 1, 3);
        send("sought", 10);
        try (KafkaConsumer<String, String> consumer = member("seekers")) {
            consumer.subscribe(List.of("sought"));
            poll(consumer, 10);
            consumer.commitSync();
            client.consumerGroups().seek("seekers", List.of(new SeekTarget("sought", null, Position.offset(7), "")));
            assertThat(poll(consumer, 3)).containsExactlyElementsOf(values(10).subList(7, 10));
        }
    }

    /** The owner does not poll, so it cannot give up a partition. */
    @Test
    void shouldDescribeARebalanceAndRemoveAnInstance() throws Exception {
        client.topics().create("instances", 2, 3);
        send("instances", 1);
        try (Admin admin = Admin.create(settings(Map.of()));
                KafkaConsumer<String, String> second = member("instances")) {
            try (KafkaConsumer<String, String> owner = consumer(Map.of(
                    "group.id", "instances",
                    "group.protocol", "consumer",
                    "group.instance.id", "first",
                    "enable.auto.commit", false,
                    "auto.offset.reset", "earliest"))) {
                owner.subscribe(List.of("instances"));
                poll(owner, 1);
                assertThat(describe(admin, "instances").groupState()).isEqualTo(GroupState.STABLE);
                second.subscribe(List.of("instances"));
                TestCluster.await(
                        "the rebalance",
                        TestCluster.PATIENCE,
                        () -> second.poll(POLL).isEmpty()
                                && describe(admin, "instances").groupState() == GroupState.RECONCILING);
                ListGroupsOptions reconciling = new ListGroupsOptions().inGroupStates(Set.of(GroupState.RECONCILING));
                assertThat(admin.listGroups(reconciling).all().get())
                        .extracting(GroupListing::groupId)
                        .contains("instances");
            }
            assertThat(client.consumerGroups().describe("instances").members()).hasSize(2);

            RemoveMembersFromConsumerGroupOptions first =
                    new RemoveMembersFromConsumerGroupOptions(List.of(new MemberToRemove("first")));
            admin.removeMembersFromConsumerGroup("instances", first).all().get();

            assertThat(client.consumerGroups().describe("instances").members()).hasSize(1);
            assertThatThrownBy(() -> admin.removeMembersFromConsumerGroup("instances", first)
                            .all()
                            .get())
                    .hasRootCauseInstanceOf(UnknownMemberIdException.class);
        }
    }

    @Test
    void shouldSubscribeByPattern() throws Exception {
        client.topics().create("by-pattern-1", 1, 3);
        send("by-pattern-1", 3);
        try (KafkaConsumer<String, String> consumer = member("matchers")) {
            consumer.subscribe(new SubscriptionPattern("by-pattern-[0-9]+"));
            assertThat(poll(consumer, 3)).containsExactlyElementsOf(values(3));
            client.topics().create("by-pattern-2", 1, 3);
            send("by-pattern-2", 4);
            assertThat(poll(consumer, 4)).containsExactlyElementsOf(values(4));
        }
    }

    @Test
    void shouldLeaveTheTopicsOfTheNodesOutOfListsAndPatterns() throws Exception {
        client.schemas().register("any", SchemaDefinition.of(SchemaFormat.AVRO, "\"long\""));
        client.topics().create("holdfast-orders", 1, 3);
        try (KafkaConsumer<String, String> consumer = member("archive");
                GroupConsumer own = client.newGroupConsumer(GroupConsumerSettings.builder("own-archive", "holdfast-*")
                        .build())) {
            consumer.subscribe(new SubscriptionPattern("holdfast-.*"));
            TestCluster.await("the assignments", TestCluster.PATIENCE, () -> {
                consumer.poll(POLL);
                own.poll(POLL);
                return !consumer.assignment().isEmpty() && !own.assignment().isEmpty();
            });

            assertThat(consumer.assignment()).map(one -> one.topic()).containsExactly("holdfast-orders");
            assertThat(own.assignment()).map(one -> one.topic()).containsExactly("holdfast-orders");
            assertThat(consumer.listTopics()).doesNotContainKey("holdfast-schemas");
            assertThat(consumer.partitionsFor("holdfast-schemas")).hasSize(1);
        }
    }

    @Test
    void shouldRefuseAnInvalidPattern() {
        try (KafkaConsumer<String, String> consumer = member("mistaken")) {
            consumer.subscribe(new SubscriptionPattern("(by-pattern"));
            assertThatThrownBy(() -> TestCluster.await(
                            "the refusal",
                            TestCluster.PATIENCE,
                            () -> !consumer.poll(POLL).isEmpty()))
                    .isInstanceOf(InvalidRegularExpression.class);
        }
    }

    /** The members of a classic group assign partitions among themselves: others would read the same records. */
    @Test
    void shouldKeepBothProtocolsApart() throws Exception {
        client.topics().create("apart", 1, 3);
        send("apart", 5);
        try (KafkaConsumer<String, String> classic =
                        consumer(Map.of("group.id", "one", "auto.offset.reset", "earliest"));
                KafkaConsumer<String, String> newer = member("two")) {
            classic.subscribe(List.of("apart"));
            newer.subscribe(List.of("apart"));
            poll(classic, 5);
            poll(newer, 5);
            try (GroupConsumer own = client.newGroupConsumer(GroupConsumerSettings.of("one", "apart"))) {
                TestCluster.await("a refusal", TestCluster.PATIENCE, () -> {
                    classic.poll(POLL);
                    try {
                        own.poll(POLL);
                        return false;
                    } catch (HoldfastException e) {
                        return e.reason() == ErrorReason.GROUP_NOT_EMPTY;
                    }
                });
            }
            try (KafkaConsumer<String, String> late = consumer(Map.of("group.id", "two"))) {
                late.subscribe(List.of("apart"));
                assertThatThrownBy(() -> TestCluster.await("a refusal", TestCluster.PATIENCE, () -> {
                            late.poll(POLL);
                            newer.poll(POLL);
                            return false;
                        }))
                        .isInstanceOf(InconsistentGroupProtocolException.class);
            }
        }
    }
}
