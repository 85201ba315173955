package io.holdfast.node.security;

import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.proc.BadJWTException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads a claim that lists texts, such as groups or audiences, in the forms that providers use. */
final class ClaimValues {
    /** Their value is one text with spaces between the names (RFC 8693, 4.2). */
    private static final Set<String> SCOPES = Set.of("scope", "scp");

    private ClaimValues() {}

    /** @param name of a claim, or a path with dots, such as {@code realm_access.roles} */
    static List<String> read(JWTClaimsSet claims, String name) throws BadJWTException {
        Object value = find(claims.getClaims(), name);
        if (value instanceof String text) {
            return SCOPES.contains(name) ? List.of(text.split(" ")) : List.of(text);
        }
        List<String> names = new ArrayList<>();
        for (Object item : value == null ? List.of() : value instanceof List<?> list ? list : List.of(value)) {
            if (!(item instanceof String text)) {
                throw new BadJWTException("its claim " + name + " is neither a text nor a list of texts");
            }
            names.add(text);
        }
        return names;
    }

    /**
     * Whether the token only says that the claim exists elsewhere (OpenID Connect Core, 5.6.2). Entra ID does that above 200 groups, or
     * sends {@code hasgroups}.
     */
    static boolean areOmitted(JWTClaimsSet claims, String name) {
        boolean isElsewhere = claims.getClaim("_claim_names") instanceof Map<?, ?> elsewhere
                && elsewhere.keySet().stream().anyMatch(claim -> (name + ".").startsWith(claim + "."));
        boolean hasGroups = name.equals("groups")
                && String.valueOf(claims.getClaim("hasgroups")).equals("true");
        return (isElsewhere || hasGroups) && find(claims.getClaims(), name) == null;
    }

    /** The name of a claim can have dots itself, as addresses do. */
    private static @Nullable Object find(Map<?, ?> claims, String path) {
        Object whole = claims.get(path);
        for (int dot = path.indexOf('.'); whole == null && dot >= 0; dot = path.indexOf('.', dot + 1)) {
            if (claims.get(path.substring(0, dot)) instanceof Map<?, ?> inner) {
                whole = find(inner, path.substring(dot + 1));
            }
        }
        return whole;
    }
}
