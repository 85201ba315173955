package io.holdfast.consensus.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.v1.ChangePermissionsCommand;
import io.holdfast.internal.v1.DeleteUserCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.PutUserCommand;
import io.holdfast.internal.v1.UserRow;
import io.holdfast.v1.Action;
import io.holdfast.v1.Permission;
import io.holdfast.v1.ResourceType;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class AdministratorsTest {
    private static final String REFUSED = "give another user the role administrator first";
    private static final String ISSUER = "https://id.example";
    private static final Permission ALTER = Permission.newBuilder()
            .setGrantee("role:operators")
            .setAction(Action.ACTION_ALTER)
            .setResourceType(ResourceType.RESOURCE_TYPE_CLUSTER)
            .build();

    private MetadataImage image = at(FeatureLevel.SIXTH);

    private static MetadataImage at(int level) {
        MetadataImage formed = MetadataImage.EMPTY.formedAt(0);
        return formed.with(1, formed.clusterNodes().withFeatureLevel(level));
    }

    /** Returns the refusal; empty if there is none. */
    private String apply(MetadataCommand.Builder command) throws IOException {
        MetadataReply.Builder reply = MetadataReply.newBuilder();
        image = MetadataCommands.apply(image, image.version() + 1, 0, command.build(), reply);
        return reply.getMessage();
    }

    private String put(String name, String issuer, String... roles) throws IOException {
        UserRow before = image.users().get(name);
        return apply(MetadataCommand.newBuilder()
                .setPutUser(PutUserCommand.newBuilder()
                        .setUser(UserRow.newBuilder()
                                .setName(name)
                                .setIssuer(issuer)
                                .addAllRoles(List.of(roles)))
                        .setExpectedVersion(before == null ? 0 : before.getVersion())));
    }

    private String delete(String name) throws IOException {
        return apply(MetadataCommand.newBuilder()
                .setDeleteUser(DeleteUserCommand.newBuilder().setName(name)));
    }

    private String change(ChangePermissionsCommand.Builder change) throws IOException {
        return apply(MetadataCommand.newBuilder().setChangePermissions(change));
    }

    @Test
    void shouldKeepTheLastUserWithTheRole() throws IOException {
        Users before = image.users();

        assertThat(List.of(delete("admin"), put("admin", ""), put("admin", ISSUER)))
                .allMatch(refusal -> refusal.startsWith(REFUSED));
        assertThat(image.users()).isEqualTo(before);

        put("anna", "", Users.ADMINISTRATOR);
        assertThat(delete("admin")).isEmpty();
        assertThat(delete("anna")).startsWith(REFUSED);
    }

    @Test
    void shouldKeepTheLastPermissionToAlterTheCluster() throws IOException {
        change(ChangePermissionsCommand.newBuilder().addGranted(ALTER));
        assertThat(delete("admin")).as("the role has no member").startsWith(REFUSED);
        put("anna", "", "operators");
        assertThat(delete("admin")).isEmpty();

        assertThat(change(ChangePermissionsCommand.newBuilder().addRevoked(ALTER)))
                .startsWith(REFUSED);
        assertThat(put("anna", "")).startsWith(REFUSED);
    }

    @Test
    void shouldLetAProviderTakeTheRoleAway() throws IOException {
        put("sso.boss", ISSUER, Users.ADMINISTRATOR);
        assertThat(delete("admin")).isEmpty();

        assertThat(put("sso.boss", ISSUER)).isEmpty();
        assertThat(delete("sso.boss")).as("there is none to keep").isEmpty();
    }

    @Test
    void shouldApplyTheCommandsOfLevel5AsItsReleaseDoes() throws IOException {
        image = at(FeatureLevel.FIFTH);

        assertThat(delete("admin")).isEmpty();
        assertThat(image.users().byName()).isEmpty();
    }
}
