package io.holdfast.node.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.ScramCredential;
import io.holdfast.internal.v1.UserRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.Caller;
import io.holdfast.node.security.Sessions;
import io.holdfast.node.security.TokenLogins;
import io.holdfast.node.security.UserAuthenticator;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.Base64;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Checks the credentials that the clients of gateways send. All protocols share the count of wrong passwords. Any thread. */
public final class Logins {
    public static final Duration SESSION_DURATION = Sessions.DURATION;

    /** Each port takes a login of this size. */
    public static final int BYTES_MAX = TokenLogins.LOGIN_BYTES_MAX;

    private final ClusterState state;
    private final AccessControl access;
    private final UserAuthenticator authenticator;
    private final @Nullable Sessions sessions;

    /** What SCRAM (RFC 5802) stores of a password. For a user that does not exist it is made up, and looks the same. */
    public static final class StoredPassword {
        private final String user;
        private final @Nullable UserRow row;
        private final ScramCredential credential;

        private StoredPassword(String user, @Nullable UserRow row, ScramCredential credential) {
            this.user = user;
            this.row = row;
            this.credential = credential;
        }

        String user() {
            return user;
        }

        public ByteString salt() {
            return credential.getSalt();
        }

        public ByteString storedKey() {
            return credential.getStoredKey();
        }

        public ByteString serverKey() {
            return credential.getServerKey();
        }

        public int iterations() {
            return credential.getIterations();
        }
    }

    /** @param sessions null if connections are not encrypted */
    public Logins(
            ClusterState state, AccessControl access, UserAuthenticator authenticator, @Nullable Sessions sessions) {
        this.state = state;
        this.access = access;
        this.authenticator = authenticator;
        this.sessions = sessions;
    }

    /** Whether the cluster checks users. */
    public boolean areRequired() {
        return access.isEnforced();
    }

    /** The authorization for a user and a password. */
    public static String basic(String user, String password) {
        return "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(UTF_8));
    }

    /**
     * Finds the owner of credentials; anonymous if there are none.
     *
     * @param authorization as in HTTP; null to know the client by its certificate
     * @throws Refusal UNAUTHENTICATED if the credentials are wrong, OVERLOADED if there are too many to check
     */
    public Caller identify(ClientSocket socket, @Nullable String authorization) {
        return authenticator.authenticate(socket.address(), authorization, socket.tls());
    }

    /** Whether {@link #identify} looks at the credentials of this client. */
    public boolean checksCredentials(ClientSocket socket) {
        return authenticator.checksCredentials(socket.tls());
    }

    /** Whether {@link #identify} can take milliseconds, for a password that the node does not remember. */
    public boolean mustHash(String authorization) {
        return authenticator.mustHash(authorization);
    }

    /** Whether {@link #identify} can wait for the keys of an identity provider, or for the roles of its user. */
    public boolean mayAskProvider(String authorization) {
        return authenticator.mayAskProvider(authorization);
    }

    /**
     * Accepts the sender of a request, in a protocol whose requests each have their own credentials.
     *
     * @throws Refusal UNAUTHENTICATED if the cluster does not know the caller, QUOTA_EXCEEDED if the user has too many connections
     */
    public Caller accept(ClientSocket socket, Caller caller) {
        checkKnown(caller);
        socket.usedBy(caller.principal());
        return caller;
    }

    void checkKnown(Caller caller) {
        access.checkKnown(caller);
    }

    /**
     * A token for a user who has sent the right password. Only if logins {@link #areRequired}.
     *
     * @throws Refusal if the caller has sent an API key or a token in its place, which the session would outlast
     */
    public String newSession(Caller caller) {
        if (!caller.knowsPassword()) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_UNAUTHENTICATED, "send an API key or a token as token, not as password");
        }
        return Objects.requireNonNull(sessions).create(caller.principal().name());
    }

    StoredPassword storedPassword(String name, String mechanism) {
        UserRow user = state.image().users().get(name);
        return new StoredPassword(name, user, authenticator.scramCredential(name, user, mechanism));
    }

    /** @throws Refusal if the client has sent too many wrong passwords */
    void checkMayTry(ClientSocket socket, StoredPassword password) {
        authenticator.wrongPasswords().check(socket.address(), password.user);
    }

    /** The user whose password a client has proved to know. No proof fits a password that is made up. */
    Caller proved(ClientSocket socket, StoredPassword password) {
        authenticator.wrongPasswords().right(socket.address(), password.user);
        return Caller.withPassword(Objects.requireNonNull(password.row), state);
    }

    /** Counts a wrong password, and returns its refusal. */
    Refusal failed(ClientSocket socket, String user) {
        authenticator.wrongPasswords().wrong(socket.address(), user);
        return Refusal.of(ErrorReason.ERROR_REASON_UNAUTHENTICATED, "check the user and the password");
    }

    /** Like {@link #basic}. Without a user, the password is an API key or a token. */
    public static String authorization(@Nullable String user, String password) {
        return user == null || user.isEmpty() ? "Bearer " + password : basic(user, password);
    }
}
