package io.holdfast.consensus.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.SubjectHomes.Home;
import io.holdfast.internal.v1.CreateTopicCommand;
import io.holdfast.internal.v1.DeleteTopicCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.MetadataResult;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.RaiseFeatureLevelCommand;
import io.holdfast.internal.v1.RegisterNodeCommand;
import io.holdfast.internal.v1.UpdateTopicCommand;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.TopicConfig;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The claims of topics, as the metadata group decides and remembers them. */
class SubjectHomesTest {
    private MetadataImage image = MetadataImage.EMPTY;
    private long index;

    private MetadataReply apply(MetadataCommand.Builder command) throws IOException {
        MetadataReply.Builder reply = MetadataReply.newBuilder();
        image = MetadataCommands.apply(image, ++index, index, command.build(), reply);
        return reply.build();
    }

    @BeforeEach
    void raiseLevel() throws IOException {
        apply(MetadataCommand.newBuilder()
                .setRegisterNode(RegisterNodeCommand.newBuilder()
                        .setNode(NodeRow.newBuilder().setNodeId(1).setFeatureLevel(FeatureLevel.SECOND))));
        apply(MetadataCommand.newBuilder()
                .setRaiseFeatureLevel(RaiseFeatureLevelCommand.newBuilder().setLevel(FeatureLevel.SECOND)));
    }

    private MetadataReply create(String topic, String... filters) throws IOException {
        return apply(MetadataCommand.newBuilder()
                .setCreateTopic(CreateTopicCommand.newBuilder().setName(topic).setConfig(listing(filters))));
    }

    private MetadataReply update(String topic, String... filters) throws IOException {
        return apply(MetadataCommand.newBuilder()
                .setUpdateTopic(UpdateTopicCommand.newBuilder().setName(topic).setConfig(listing(filters))));
    }

    private static TopicConfig listing(String... filters) {
        return TopicConfig.newBuilder().addAllSubjects(List.of(filters)).build();
    }

    private String homeOf(String subject) {
        Home home = image.homes().of(Subject.parse(subject));
        return home == null ? "none" : text(home);
    }

    private List<String> homesOf(String filter) {
        return image.homes().overlapping(SubjectFilter.parse(filter)).stream()
                .map(SubjectHomesTest::text)
                .toList();
    }

    private static String text(Home home) {
        return home.topic().getName() + (home.isByName() ? " by name" : "");
    }

    @Test
    void shouldPreferTheTopicThatListsASubjectToTheOneWithItsName() throws IOException {
        create("orders.eu");
        create("refunds.eu");
        create("shop", "orders.>", "orders.eu.*");
        create(Topics.CONSUMER_GROUPS);
        apply(MetadataCommand.newBuilder()
                .setCreateTopic(
                        CreateTopicCommand.newBuilder().setName("shop.g.dlq").setDeadLettersOf(3)));

        image = MetadataImage.of(image.toRow(index, 1, index)); // as after a restart

        assertThat(List.of("orders.eu", "orders", "refunds.eu", "shop", "shop.g.dlq", Topics.CONSUMER_GROUPS))
                .map(this::homeOf)
                .containsExactly("shop", "none", "refunds.eu by name", "shop by name", "none", "none");
        assertThat(homesOf(">")).containsExactly("shop");
        assertThat(homesOf("refunds.*")).isEmpty();
        assertThat(homesOf("refunds.eu")).containsExactly("refunds.eu by name");
    }

    @Test
    void shouldRefuseAnOverlapUntilTheOtherTopicGivesUpItsFilter() throws IOException {
        create("first", "orders.*.created", "refunds.>");
        create("second");
        MetadataImage before = image;

        for (MetadataReply reply : List.of(create("third", "orders.eu.>"), update("second", "orders.eu.*"))) {
            assertThat(reply.getResult()).isEqualTo(MetadataResult.METADATA_RESULT_SUBJECT_CLAIMED);
            assertThat(reply.getMessage()).contains("'first'", "orders.*.created");
        }
        assertThat(image.homes()).isSameAs(before.homes());

        update("first", "orders.us.created", "refunds.>");
        update("second", "orders.eu.*");
        apply(MetadataCommand.newBuilder()
                .setDeleteTopic(DeleteTopicCommand.newBuilder().setName("first")));
        create("third", "refunds.eu");

        assertThat(List.of("orders.eu.created", "orders.us.created", "refunds.eu"))
                .map(this::homeOf)
                .containsExactly("second", "none", "third");
        assertThat(before.homes().overlapping(SubjectFilter.parse(">")))
                .map(SubjectHomesTest::text)
                .containsExactly("first");
    }

    @Test
    void shouldRememberEachFormerFilterUntilAnotherCoversIt() throws IOException {
        apply(MetadataCommand.newBuilder()
                .setRegisterNode(RegisterNodeCommand.newBuilder()
                        .setNode(NodeRow.newBuilder().setNodeId(1).setFeatureLevel(FeatureLevel.FOURTH))));
        apply(MetadataCommand.newBuilder()
                .setRaiseFeatureLevel(RaiseFeatureLevelCommand.newBuilder().setLevel(FeatureLevel.FOURTH)));
        create("shop");
        for (int round = 0; round < SubjectClaims.ENDED_MAX / 100; round++) {
            String prefix = "orders." + round + ".";
            relist(IntStream.range(0, 100).mapToObj(i -> prefix + i).toArray(String[]::new));
        }

        assertThat(image.homes().former().of(Subject.parse("orders.0.0"))).hasSize(1);
        assertThatThrownBy(() -> relist("refunds"))
                .isInstanceOf(Refusal.class)
                .hasMessageContaining("can remember 2000");

        relist("orders.>");
        relist("refunds");
        assertThat(image.homes().former().of(Subject.parse("orders.0.0"))).hasSize(1);
        assertThat(image.topic("shop").getEndedClaimsCount()).isEqualTo(200);
    }

    private void relist(String... filters) throws IOException {
        SubjectClaims.checkRemembered(image, image.topic("shop"), List.of(filters));
        apply(MetadataCommand.newBuilder()
                .setUpdateTopic(UpdateTopicCommand.newBuilder()
                        .setName("shop")
                        .setConfig(listing(filters))
                        .setRecordsClaims(true)));
    }

    @Test
    void shouldLimitTheFiltersOfAllTopics() throws IOException {
        for (int topic = 0; topic < SubjectClaims.FILTERS_MAX / 100; topic++) {
            String prefix = "tenant." + topic + ".";
            create(
                    "t" + topic,
                    IntStream.range(0, 100).mapToObj(i -> prefix + i + ".>").toArray(String[]::new));
        }

        assertThat(create("more", "more.>").getMessage()).contains("may have 10000 filters");
        update("t0", "tenant.0.>");
        create("more", "more.>");

        assertThat(homeOf("more.x")).isEqualTo("more");
        assertThat(homeOf("tenant.99.99.x")).isEqualTo("t99");
    }
}
