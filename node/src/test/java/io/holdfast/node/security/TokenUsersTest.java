package io.holdfast.node.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.collect.ImmutableSortedMap;
import com.google.protobuf.ByteString;
import io.holdfast.consensus.metadata.Users;
import io.holdfast.internal.v1.UserRow;
import io.holdfast.node.config.TokenIssuer;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TokenUsersTest {
    @ParameterizedTest
    @CsvSource({
        "'',   admin,    '',    administrator, false",
        "ad,   admin,    '',    administrator, false",
        "'',   billing,  '',    shop,          true",
        "sso., sso.boss, '',    administrator, true",
        "sso., sso.anna, ours,  shop,          true",
        "sso., sso.anna, other, shop,          false"
    })
    void shouldReachOnlyTheUsersOfItsProvider(String prefix, String name, String issuer, String role, boolean logsIn) {
        TokenIssuer ours =
                new TokenIssuer("ours", "keys", null, "holdfast", "aud", "sub", prefix, "", "", Duration.ZERO);
        UserRow user = UserRow.newBuilder()
                .setName(name)
                .setIssuer(issuer)
                .addRoles(role)
                .build();
        Users users = new Users(
                ImmutableSortedMap.of(name, user),
                ImmutableSetMultimap.of(),
                ByteString.EMPTY,
                ImmutableSortedMap.of());

        assertThat(TokenUsers.refusal(ours, name, users) == null).isEqualTo(logsIn);
    }
}
