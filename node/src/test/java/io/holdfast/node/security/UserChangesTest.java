package io.holdfast.node.security;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.Refusal;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UserChangesTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "google-oauth2|1034",
                "repo:shop/app:ref:refs/heads/main",
                "o'neil+x_example.com#EXT#@tenant.example",
                "spiffe://prod/app"
            })
    void shouldAcceptSubjectsAsUsersAndGroupsAsRoles(String subject) {
        assertThatCode(() -> UserChanges.checkUser(subject)).doesNotThrowAnyException();
        assertThatCode(() -> UserChanges.checkRole(subject)).doesNotThrowAnyException();
        assertThatThrownBy(() -> UserChanges.checkRole(subject + "*")).isInstanceOf(Refusal.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"role:administrator", "Role:readers", "*", "", "anna 1", "a,b", "a;b", "anna\n"})
    void shouldRefuseUsersThatLookLikeSomethingElse(String name) {
        assertThatThrownBy(() -> UserChanges.checkUser(name)).isInstanceOf(Refusal.class);
    }
}
