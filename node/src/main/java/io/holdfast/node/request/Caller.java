package io.holdfast.node.request;

import io.holdfast.internal.v1.UserRow;
import io.holdfast.node.metadata.ClusterState;
import java.util.function.BooleanSupplier;

/**
 * The sender of a request, with the credentials that prove who it is.
 *
 * @param isProven false as soon as the credentials are deleted or changed, or have expired. Any thread; does not block
 * @param expiresMs when the token or API key expires
 */
public record Caller(Principal principal, BooleanSupplier isProven, long expiresMs) {
    public static final long NEVER = Long.MAX_VALUE;

    /** A client without credentials. */
    public static final Caller ANONYMOUS = proven(Principal.ANONYMOUS);

    public Caller(Principal principal, BooleanSupplier isProven) {
        this(principal, isProven, NEVER);
    }

    /** A caller whose proof lasts, such as another node, or the certificate of a connection. */
    public static Caller proven(Principal principal) {
        return new Caller(principal, () -> true);
    }

    /**
     * A user who has proved to know the password.
     *
     * @param user the row whose password was checked
     */
    public static Caller withPassword(UserRow user, ClusterState state) {
        return new Caller(Principal.ofUser(user.getName()), new Password(user, state));
    }

    /** Whether the proof is the user's password. */
    public boolean knowsPassword() {
        return isProven instanceof Password;
    }

    private record Password(UserRow user, ClusterState state) implements BooleanSupplier {
        @Override
        public boolean getAsBoolean() {
            UserRow now = state.image().users().get(user.getName());
            return now != null && now.getCredentialsList().equals(user.getCredentialsList());
        }
    }
}
