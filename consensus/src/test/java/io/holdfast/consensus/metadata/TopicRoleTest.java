package io.holdfast.consensus.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Mirror;
import io.holdfast.v1.MirrorRole;
import java.util.Arrays;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class TopicRoleTest {
    private static final TopicRow ORDINARY = topic("orders");
    private static final TopicRow SHARD = topic(Topics.SESSIONS);
    private static final TopicRow REGISTRY =
            topic(SchemaTopic.NAME).toBuilder().setConfig(SchemaTopic.CONFIG).build();
    private static final TopicRow FALLBACK = topic(SubjectHomes.FALLBACK);
    private static final TopicRow DELETED = topic(Topics.drainingName(7));

    @Test
    void shouldRefuseTheUsesOfEachRole() {
        assertThat(refused(ORDINARY)).isEqualTo("STORE_ANY_SUBJECT");
        assertThat(refused(SHARD)).isEqualTo("LIST MATCH ROUTE STORE_ANY_SUBJECT OFFLOAD");
        assertThat(refused(REGISTRY))
                .isEqualTo("CREATE APPEND TRIM GROUP UPDATE DELETE MATCH ROUTE STORE_ANY_SUBJECT OFFLOAD");
        assertThat(refused(FALLBACK)).isEqualTo("MATCH OFFLOAD");
        assertThat(refused(DELETED)).isEqualTo("LIST MATCH ROUTE STORE_ANY_SUBJECT OFFLOAD");
    }

    @Test
    void shouldAskBothRolesOfACopy() {
        assertThat(refused(copy(ORDINARY))).isEqualTo("APPEND APPEND_OWN TRIM UPDATE STORE_ANY_SUBJECT EXPIRE");
        assertThat(refused(copy(FALLBACK))).isEqualTo("APPEND APPEND_OWN TRIM UPDATE MATCH OFFLOAD EXPIRE");
        assertThat(refused(copy(REGISTRY)))
                .as("but an operator can delete it")
                .isEqualTo("CREATE APPEND APPEND_OWN TRIM GROUP UPDATE MATCH ROUTE STORE_ANY_SUBJECT OFFLOAD EXPIRE");
        assertThat(refused(copy(DELETED))).contains("EXPIRE");
        assertThat(Arrays.stream(TopicRole.values()).filter(role -> role.isOf(copy(REGISTRY))))
                .containsExactly(TopicRole.REGISTRY, TopicRole.COPY);
    }

    @Test
    void shouldTakeAPromotedCopyAndAUsersTopicWithTheRegistrysNameAsOrdinary() {
        assertThat(refused(mirror(ORDINARY, MirrorRole.MIRROR_ROLE_PROMOTED))).isEqualTo(refused(ORDINARY));
        assertThat(refused(topic(SchemaTopic.NAME))).isEqualTo(refused(ORDINARY));
    }

    @Test
    void shouldLetClientsOnlyDescribeAShardAndRemoveADeletedTopic() {
        assertThat(refusedToClients(Topics.CONSUMER_GROUPS))
                .isEqualTo("CREATE READ APPEND APPEND_OWN TRIM GROUP UPDATE DELETE");
        assertThat(refusedToClients(DELETED.getName())).isEqualTo("CREATE READ APPEND APPEND_OWN TRIM GROUP UPDATE");
        assertThat(refusedToClients("__of-a-kafka-program")).isEmpty();
        assertThat(refusedToClients(SchemaTopic.NAME)).as("its row decides").isEmpty();
    }

    @Test
    void shouldGiveTheReasonOfTheRoleThatRefuses() {
        assertRefused(
                () -> TopicRole.checkClient(SHARD.getName(), TopicUse.READ),
                ErrorReason.ERROR_REASON_INVALID_REQUEST,
                "is a system topic");
        assertRefused(
                () -> TopicRole.checkNewName(SchemaTopic.NAME),
                ErrorReason.ERROR_REASON_INVALID_REQUEST,
                SchemaTopic.RESERVED);
        assertRefused(
                () -> TopicRole.check(copy(REGISTRY), TopicUse.APPEND),
                ErrorReason.ERROR_REASON_TOPIC_READ_ONLY,
                SchemaTopic.RESERVED);
        assertRefused(
                () -> TopicRole.check(copy(REGISTRY), TopicUse.APPEND_OWN),
                ErrorReason.ERROR_REASON_TOPIC_READ_ONLY,
                "topic '" + SchemaTopic.NAME + "'");
    }

    private static void assertRefused(ThrowingCallable call, ErrorReason reason, String text) {
        Refusal refusal = catchThrowableOfType(Refusal.class, call);
        assertThat(refusal).hasMessageContaining(text);
        assertThat(refusal.reason()).isEqualTo(reason);
    }

    private static String refused(TopicRow topic) {
        return uses(use -> !TopicRole.permits(topic, use));
    }

    private static String refusedToClients(String name) {
        return uses(use -> catchThrowableOfType(Refusal.class, () -> TopicRole.checkClient(name, use)) != null);
    }

    private static String uses(Predicate<TopicUse> which) {
        return Arrays.stream(TopicUse.values()).filter(which).map(Enum::name).collect(Collectors.joining(" "));
    }

    private static TopicRow topic(String name) {
        return TopicRow.newBuilder().setName(name).build();
    }

    private static TopicRow copy(TopicRow topic) {
        return mirror(topic, MirrorRole.MIRROR_ROLE_FOLLOWING);
    }

    private static TopicRow mirror(TopicRow topic, MirrorRole role) {
        return topic.toBuilder().setMirror(Mirror.newBuilder().setRole(role)).build();
    }
}
