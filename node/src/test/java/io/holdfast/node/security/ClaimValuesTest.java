package io.holdfast.node.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jwt.JWTClaimsSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClaimValuesTest {
    @Test
    void shouldReadTheFormsOfProviders() throws Exception {
        JWTClaimsSet claims = JWTClaimsSet.parse("""
            {"groups": ["a", "b c"], "group": "b c", "scope": "read write", "realm_access": {"roles": ["nested"]},
             "https://example.com/roles": ["dotted"], "resource_access": {"log.example": {"roles": ["both"]}},
             "numbers": [1]}""");

        assertThat(ClaimValues.read(claims, "groups")).containsExactly("a", "b c");
        assertThat(ClaimValues.read(claims, "group")).containsExactly("b c");
        assertThat(ClaimValues.read(claims, "scope")).containsExactly("read", "write");
        assertThat(ClaimValues.read(claims, "realm_access.roles")).containsExactly("nested");
        assertThat(ClaimValues.read(claims, "https://example.com/roles")).containsExactly("dotted");
        assertThat(ClaimValues.read(claims, "resource_access.log.example.roles"))
                .containsExactly("both");
        assertThat(ClaimValues.read(claims, "groups.missing")).isEmpty();
        assertThatThrownBy(() -> ClaimValues.read(claims, "numbers")).hasMessageContaining("list of texts");
        assertThatThrownBy(() -> ClaimValues.read(claims, "realm_access")).hasMessageContaining("list of texts");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        {"_claim_names": {"groups": "src1"}}                | groups       | true
        {"_claim_names": {"access": "src1"}}                | access.roles | true
        {"hasgroups": true}                                 | groups       | true
        {"hasgroups": "true"}                               | groups       | true
        {"hasgroups": false}                                | groups       | false
        {"hasgroups": true, "groups": []}                   | groups       | false
        {"hasgroups": true, "_claim_names": {"groups": ""}} | roles        | false
        {"_claim_names": {"group": "src1"}}                 | groups       | false
        {}                                                  | groups       | false
        """)
    void shouldTellOmittedRolesFromNone(String claims, String name, boolean areOmitted) throws Exception {
        assertThat(ClaimValues.areOmitted(JWTClaimsSet.parse(claims), name)).isEqualTo(areOmitted);
    }
}
