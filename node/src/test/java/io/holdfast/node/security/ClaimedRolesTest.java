package io.holdfast.node.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jwt.JWTClaimsSet;
import org.junit.jupiter.api.Test;

class ClaimedRolesTest {
    @Test
    void shouldReadTheFormsOfProviders() throws Exception {
        JWTClaimsSet claims = JWTClaimsSet.parse("""
            {"groups": ["a", "b c"], "group": "b c", "scope": "read write", "realm_access": {"roles": ["nested"]},
             "https://example.com/roles": ["dotted"], "resource_access": {"log.example": {"roles": ["both"]}},
             "numbers": [1]}""");

        assertThat(ClaimedRoles.read(claims, "groups")).containsExactly("a", "b c");
        assertThat(ClaimedRoles.read(claims, "group")).containsExactly("b c");
        assertThat(ClaimedRoles.read(claims, "scope")).containsExactly("read", "write");
        assertThat(ClaimedRoles.read(claims, "realm_access.roles")).containsExactly("nested");
        assertThat(ClaimedRoles.read(claims, "https://example.com/roles")).containsExactly("dotted");
        assertThat(ClaimedRoles.read(claims, "resource_access.log.example.roles"))
                .containsExactly("both");
        assertThat(ClaimedRoles.read(claims, "groups.missing")).isEmpty();
        assertThatThrownBy(() -> ClaimedRoles.read(claims, "numbers")).hasMessageContaining("list of texts");
        assertThatThrownBy(() -> ClaimedRoles.read(claims, "realm_access")).hasMessageContaining("list of texts");
    }
}
