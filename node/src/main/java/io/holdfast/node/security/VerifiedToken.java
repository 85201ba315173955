package io.holdfast.node.security;

import com.nimbusds.jose.jwk.JWKSet;
import io.holdfast.node.config.TokenIssuer;
import java.util.List;

/**
 * What a valid token says.
 *
 * @param keys those of the provider when the token was checked
 * @param user with the prefix
 * @param claimedRoles the values of the claim for roles, without the prefix
 * @param omitsRoles whether the user has roles that the token does not list
 * @param issuedMs 0 if the issuer has no claim for roles
 * @param expiresMs includes the skew of the clocks
 */
record VerifiedToken(
        TokenIssuer issuer,
        JWKSet keys,
        String user,
        List<String> claimedRoles,
        boolean omitsRoles,
        long issuedMs,
        long expiresMs) {}
