package io.holdfast.node.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataCommands;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.ChangePermissionsCommand;
import io.holdfast.internal.v1.DeleteUserCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.PutUserCommand;
import io.holdfast.internal.v1.UserRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.v1.Action;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Permission;
import io.holdfast.v1.ResourceType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AccessControlTest {
    private static final Principal ANNA = Principal.ofUser("anna");

    private final ClusterState state = new ClusterState("cluster", 1);
    private final List<String> audited = new ArrayList<>();
    private final Audit audit =
            (context, call, needs, refusal) -> audited.add(call + (refusal.isEmpty() ? " permitted" : " refused"));
    private final AccessControl access = new AccessControl(state, true, audit);
    private MetadataImage image = MetadataImage.EMPTY;
    private long index;

    private void apply(MetadataCommand.Builder command) throws IOException {
        image = MetadataCommands.apply(image, ++index, 0, command.build(), MetadataReply.newBuilder());
        state.publish(image);
    }

    private void create(String user, String... roles) throws IOException {
        apply(MetadataCommand.newBuilder()
                .setPutUser(PutUserCommand.newBuilder()
                        .setUser(UserRow.newBuilder().setName(user).addAllRoles(List.of(roles)))));
    }

    private void grant(String grantee, Action action, ResourceType type, String resource) throws IOException {
        apply(MetadataCommand.newBuilder()
                .setChangePermissions(ChangePermissionsCommand.newBuilder()
                        .addGranted(Permission.newBuilder()
                                .setGrantee(grantee)
                                .setAction(action)
                                .setResourceType(type)
                                .setResource(resource))));
    }

    private static RequestContext from(Principal principal) {
        return new RequestContext(Caller.proven(principal), "", 0, false, false, new CompletableFuture<>());
    }

    private boolean may(Action action, String topic) {
        return access.decide(ANNA, Need.topic(action, topic)).isAllowed();
    }

    @Test
    void shouldNotDenyForGoodWhileTheMetadataAreLoading() {
        state.setLoading(true);

        for (Runnable check : List.<Runnable>of(
                () -> access.check(from(ANNA), "Call", Need.topic(Action.ACTION_DESCRIBE, "orders")),
                () -> access.checkKnown(Caller.proven(Principal.ofUser("newer"))))) {
            assertThatThrownBy(check::run)
                    .isInstanceOfSatisfying(
                            Refusal.class, e -> assertThat(e.reason()).isEqualTo(ErrorReason.ERROR_REASON_UNAVAILABLE));
        }
    }

    @BeforeEach
    void createUser() throws IOException {
        create("anna", "readers");
    }

    @Test
    void shouldDenyWhatNobodyGranted() {
        assertThat(may(Action.ACTION_DESCRIBE, "orders")).isFalse();
        assertThatThrownBy(() -> access.check(from(ANNA), "Call", Need.topic(Action.ACTION_PUBLISH, "orders")))
                .isInstanceOfSatisfying(Refusal.class, refusal -> {
                    assertThat(refusal.reason()).isEqualTo(ErrorReason.ERROR_REASON_PERMISSION_DENIED);
                    assertThat(refusal.message()).contains("user 'anna' may not publish topic 'orders'");
                });
        assertThatThrownBy(() -> access.check(from(Principal.ANONYMOUS), "Call", Need.cluster(Action.ACTION_DESCRIBE)))
                .isInstanceOfSatisfying(
                        Refusal.class,
                        refusal -> assertThat(refusal.reason()).isEqualTo(ErrorReason.ERROR_REASON_UNAUTHENTICATED));
    }

    @Test
    void shouldAuditEachRefusalAndEachAdministrativeRequestOnce() throws IOException {
        grant("anna", Action.ACTION_DELETE, ResourceType.RESOURCE_TYPE_TOPIC, "orders");
        Need delete = Need.topic(Action.ACTION_DELETE, "orders");
        Need consume = Need.topic(Action.ACTION_CONSUME, "orders");

        access.check(from(ANNA), "GetTopic", Need.topic(Action.ACTION_DESCRIBE, "orders"));
        access.check(from(ANNA), "TrimTopic", delete);
        access.check(from(ANNA).auditedFor(List.of(delete)), "TrimTopic", delete);
        assertThatThrownBy(() -> access.check(from(ANNA).auditedFor(List.of(consume)), "Read", consume))
                .isInstanceOf(Refusal.class);

        assertThat(audited).containsExactly("TrimTopic permitted", "Read refused");
    }

    @Test
    void shouldKeepAPrefixToItself() throws IOException {
        grant("anna", Action.ACTION_CONSUME, ResourceType.RESOURCE_TYPE_TOPIC, "orders.*");
        assertThat(may(Action.ACTION_CONSUME, "orders.eu")).isTrue();
        assertThat(may(Action.ACTION_CONSUME, "orders.e*"))
                .as("all topics of a longer prefix")
                .isTrue();
        for (String outside : List.of("orders", "order*", "*", "orders*", "ORDERS.eu", "my-orders.eu", "")) {
            assertThat(may(Action.ACTION_CONSUME, outside)).as(outside).isFalse();
        }
        assertThat(may(Action.ACTION_PUBLISH, "orders.eu")).as("another action").isFalse();
        assertThat(access.decide(ANNA, Need.group(Action.ACTION_CONSUME, "orders.eu"))
                        .isAllowed())
                .as("another kind of resource")
                .isFalse();
    }

    @Test
    void shouldLetWhoMayDoMoreAlsoDescribe() throws IOException {
        grant("anna", Action.ACTION_PUBLISH, ResourceType.RESOURCE_TYPE_TOPIC, "orders");
        assertThat(may(Action.ACTION_DESCRIBE, "orders")).isTrue();
        assertThat(may(Action.ACTION_CONSUME, "orders")).isFalse();
    }

    @Test
    void shouldCountTheRolesOfAUser() throws IOException {
        grant("role:readers", Action.ACTION_CONSUME, ResourceType.RESOURCE_TYPE_TOPIC, "*");
        grant("role:writers", Action.ACTION_PUBLISH, ResourceType.RESOURCE_TYPE_TOPIC, "*");
        assertThat(may(Action.ACTION_CONSUME, "orders")).isTrue();
        assertThat(may(Action.ACTION_PUBLISH, "orders")).isFalse();
        create("root", "administrator");
        assertThat(access.decide(Principal.ofUser("root"), Need.cluster(Action.ACTION_ALTER))
                        .isAllowed())
                .isTrue();
    }

    @Test
    void shouldForgetAUserWithItsPermissions() throws IOException {
        grant("anna", Action.ACTION_PUBLISH, ResourceType.RESOURCE_TYPE_TOPIC, "orders");
        apply(MetadataCommand.newBuilder()
                .setDeleteUser(DeleteUserCommand.newBuilder().setName("anna")));
        assertThatThrownBy(() -> access.checkKnown(Caller.proven(ANNA))).hasMessageContaining("'anna'");
        create("anna");
        assertThat(may(Action.ACTION_PUBLISH, "orders")).isFalse();
    }

    @Test
    void shouldKeepClientsFromSystemTopicsInAnyCase() {
        AccessControl open = new AccessControl(state, false, audit);
        assertThatCode(() -> open.check(from(Principal.ANONYMOUS), "Call", Need.topic(Action.ACTION_DELETE, "orders")))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> open.check(
                        from(Principal.ANONYMOUS), "Call", Need.topic(Action.ACTION_PUBLISH, "__consumer-groups")))
                .hasMessageContaining("is a system topic");
        assertThatCode(() -> access.check(
                        from(Principal.ofNode(2)), "Call", Need.topic(Action.ACTION_PUBLISH, "__consumer-groups")))
                .doesNotThrowAnyException();
    }
}
