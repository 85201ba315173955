package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.security.Grantees;
import io.holdfast.client.Grantee;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Permission;
import io.holdfast.client.UserLimits;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** From level 5 on: a user of an identity provider and its role, both copied from another cluster. */
record StoredUsers(HoldfastClient client, String name) {
    private static final String SOURCE = "another-cluster";
    private static final Instant ISSUED = Instant.ofEpochSecond(1_800_000_000);

    void write() {
        Grantees.write(client, null, role());
        Grantees.write(client, null, user());
    }

    private Grantee role() {
        String role = Grantee.ROLE + name;
        return new Grantee(
                role,
                Set.of(new Permission(role, Permission.Action.CONSUME, Permission.ResourceType.TOPIC, name)),
                null,
                SOURCE);
    }

    private Grantee user() {
        Grantee.Account account = new Grantee.Account(
                List.of(name),
                new UserLimits(0, 0, 0, 7),
                "https://id.example",
                ISSUED,
                new Grantee.Secrets("", true, null),
                0);
        return new Grantee(name, Set.of(), account, SOURCE);
    }

    void assertKept() {
        Map<String, Grantee> all = Grantees.read(client, false);
        for (Grantee wanted : List.of(role(), user())) {
            assertThat(Grantees.haveSameAccess(all.get(wanted.name()), wanted))
                    .as(wanted.name())
                    .isTrue();
        }
        assertThat(all.get(name).account().roles()).containsExactly(name);
        assertThat(all.get(name).account().tokenIssued()).isEqualTo(ISSUED);
    }

    /** A restore names its own source. */
    void assertSource() {
        Map<String, Grantee> all = Grantees.read(client, false);
        assertThat(List.of(all.get(name), all.get(Grantee.ROLE + name)))
                .map(Grantee::source)
                .containsOnly(SOURCE);
        assertThat(all.get(name).account().secrets().areCopied()).isTrue();
    }
}
