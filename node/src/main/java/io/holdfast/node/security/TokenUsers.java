package io.holdfast.node.security;

import io.holdfast.consensus.metadata.Administrators;
import io.holdfast.consensus.metadata.Users;
import io.holdfast.internal.v1.UserRow;
import io.holdfast.node.config.TokenIssuer;
import org.jspecify.annotations.Nullable;

/** Which users the tokens of a provider may stand for. A provider chooses its names freely, so an equal name is not enough. */
final class TokenUsers {
    private TokenUsers() {}

    /** Null if its token may log in as the user with this name, or if there is no such user. */
    static @Nullable String refusal(TokenIssuer issuer, String name, Users users) {
        UserRow user = users.get(name);
        if (user == null || user.getIssuer().equals(issuer.issuer())) {
            return null;
        }
        if (!user.getIssuer().isEmpty()) {
            return "ask an administrator to delete user '" + name + "', or to give " + issuer.issuer()
                    + " another user-prefix: the user belongs to another identity provider";
        }
        return !issuer.hasOwnNames() && Administrators.includes(users, user)
                ? "use a password, an API key or a certificate of user '" + name
                        + "': without a user-prefix, no token logs in as an administrator"
                : null;
    }
}
