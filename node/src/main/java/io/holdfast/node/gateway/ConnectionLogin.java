package io.holdfast.node.gateway;

import com.google.common.primitives.Longs;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.Caller;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.Principal;
import io.holdfast.record.WallClock;
import io.holdfast.v1.ErrorReason;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.security.sasl.SaslException;
import org.jspecify.annotations.Nullable;

/**
 * The user of a connection whose client logs in once. Until then, the client is known by its certificate, or anonymous. The connection
 * ends when its login expires, unless the same user has logged in again. A login that fails
 * throws a {@link Refusal}: UNAUTHENTICATED if the credentials are wrong, another reason if the client may succeed later. Any thread.
 */
public final class ConnectionLogin {
    /** By then, a client must have logged in. Others could keep it from connecting with connections that do nothing. */
    private static final int LOGIN_SECONDS_MAX = 30;

    /** A login that may succeed after so long is tried again. Clients would wait longer to reconnect. */
    private static final Duration RETRY_MAX = Duration.ofMillis(200);

    private final ClientSocket socket;
    private final Logins logins;
    private final Consumer<String> onExpiry;
    private volatile @Nullable Caller caller;
    /** Guarded by this object. */
    private @Nullable Future<?> expiry;

    /** Checks the client's last message of SCRAM, and returns the server's. */
    @FunctionalInterface
    public interface Proof {
        /** @throws SaslException if the message does not prove that the client knows the password */
        byte[] check() throws SaslException;
    }

    /** @param onExpiry closes the connection, with a reason for the client. On the event loop */
    ConnectionLogin(ClientSocket socket, Logins logins, Consumer<String> onExpiry) {
        this.socket = socket;
        this.logins = logins;
        this.onExpiry = onExpiry;
        socket.closed().thenRun(this::scheduleExpiry);
    }

    /** @param close runs on the event loop if the client is not known in time */
    void startDeadline(Runnable close) {
        Runnable check = () -> {
            if (!isKnown() && lifetime() == null) { // a login that expires has its own timer
                close.run();
            }
        };
        Future<?> deadline = socket.channel().eventLoop().schedule(check, LOGIN_SECONDS_MAX, TimeUnit.SECONDS);
        socket.closed().thenRun(() -> deadline.cancel(false));
    }

    /** Whether the cluster checks users. */
    public boolean isRequired() {
        return logins.areRequired();
    }

    /**
     * Checks credentials on the calling thread, which must be no event loop. Further attempts run on the executor.
     *
     * @param authorization as in HTTP: {@link Logins#basic}, or {@code Bearer} and an API key or a token
     */
    public CompletableFuture<Void> by(String authorization, Executor executor) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        attempt(authorization, executor, refusal -> FutureFailures.completeOrFail(result, null, refusal));
        return result;
    }

    /** The time until the login expires, from 1 ms to 24 days, so that no timer overflows; null if it does not expire. */
    public @Nullable Duration lifetime() {
        Caller known = caller;
        return known == null || known.expiresMs() == Caller.NEVER || !isRequired()
                ? null
                : Duration.ofMillis(
                        Longs.constrainToRange(known.expiresMs() - WallClock.millis(), 1, Integer.MAX_VALUE));
    }

    /** See {@link CommandConnection#logIn}. The result comes on the executor. */
    void checkAsync(@Nullable String authorization, Executor executor, CommandConnection.LoginResult then) {
        executor.execute(() -> attempt(authorization, executor, then));
    }

    private void attempt(@Nullable String authorization, Executor executor, CommandConnection.LoginResult then) {
        Channel channel = socket.channel();
        try {
            if (authorization != null) {
                become(logins.identify(socket, authorization));
            }
            check();
        } catch (RuntimeException e) {
            Refusal refusal = Errors.refusal(e);
            Duration retry = refusal.reason() == ErrorReason.ERROR_REASON_OVERLOADED ? refusal.retryAfter() : null;
            if (retry != null && retry.compareTo(RETRY_MAX) <= 0 && channel.isActive()) {
                Runnable again = () -> checkAsync(authorization, executor, then);
                channel.eventLoop().schedule(again, retry.toNanos(), TimeUnit.NANOSECONDS);
            } else {
                then.accept(refusal);
            }
            return;
        }
        then.accept(null);
    }

    /**
     * The first step of a login by SCRAM.
     *
     * @param mechanism such as {@code SCRAM-SHA-256}
     */
    public Logins.StoredPassword storedPassword(String user, String mechanism) {
        return logins.storedPassword(user, mechanism);
    }

    /**
     * The last step of a login by SCRAM.
     *
     * @param proof is not called if the client has sent too many wrong ones
     * @return what the proof returns
     */
    public byte[] byProof(Logins.StoredPassword password, Proof proof) {
        logins.checkMayTry(socket, password);
        byte[] answer;
        try {
            answer = proof.check();
        } catch (SaslException e) {
            throw logins.failed(socket, password.user());
        }
        become(logins.proved(socket, password));
        return answer;
    }

    /** Counts a login that cannot be read as a wrong password, and returns its refusal. */
    public Refusal unreadable() {
        return logins.failed(socket, "");
    }

    /** @throws Refusal if the user has too many connections, or another user has logged in before: its requests may still be under way */
    synchronized void become(Caller found) {
        Caller before = caller;
        if (before != null
                && before.principal().kind() != Principal.Kind.ANONYMOUS
                && !before.principal().equals(found.principal())) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_UNAUTHENTICATED,
                    "open a new connection: another user has logged in on this one");
        }
        socket.usedBy(found.principal());
        caller = found;
        scheduleExpiry();
    }

    private synchronized void scheduleExpiry() {
        if (expiry != null) {
            expiry.cancel(false);
        }
        Duration left = lifetime();
        expiry = left == null || socket.closed().isDone()
                ? null
                : socket.channel().eventLoop().schedule(this::expire, left.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void expire() {
        if (WallClock.millis() < caller().expiresMs()) {
            scheduleExpiry();
        } else {
            onExpiry.accept("connect again with new credentials: the token or key has expired");
        }
    }

    /** @throws Refusal if the user of the client's certificate has too many connections */
    Caller caller() {
        Caller known = caller;
        return known == null ? byCertificate() : known;
    }

    /** A client that was anonymous in plain text can show a certificate. */
    synchronized void tlsBegins() {
        Caller before = caller;
        if (before != null && before.principal().kind() == Principal.Kind.ANONYMOUS) {
            caller = null;
        }
    }

    /** With the lock, so that it never replaces a login that happens at the same time. */
    private synchronized Caller byCertificate() {
        if (caller == null) {
            become(logins.identify(socket, null));
        }
        return Objects.requireNonNull(caller);
    }

    /** @throws Refusal if the client has not proved who it is, as far as the cluster requires it */
    public void check() {
        logins.checkKnown(caller());
    }

    boolean isKnown() {
        try {
            check();
            return true;
        } catch (Refusal e) {
            return false;
        }
    }
}
