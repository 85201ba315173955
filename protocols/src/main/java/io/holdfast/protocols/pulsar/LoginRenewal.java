package io.holdfast.protocols.pulsar;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.node.gateway.CommandConnection;
import io.holdfast.node.gateway.Logins;
import java.time.Duration;
import org.apache.pulsar.common.api.proto.BaseCommand;

/** Asks a client for a new token before its login expires (PIP-55), so that its connection stays open. On the event loop. */
final class LoginRenewal {
    /** Clients answer this challenge with their current credentials. */
    private static final String REFRESH = "PulsarAuthRefresh";

    /** A client that has no new token is asked again, until less than this is left. */
    private static final Duration LIFETIME_MIN = Duration.ofMillis(200);

    private final PulsarSession session;
    private final CommandConnection connection;
    private boolean isAsked;

    LoginRenewal(PulsarSession session) {
        this.session = session;
        this.connection = session.connection();
    }

    void addTo(CommandTable commands) {
        commands.add(BaseCommand.Type.AUTH_RESPONSE, this::logInAgain);
        schedule();
    }

    private void schedule() {
        Duration lifetime = connection.login().lifetime();
        if (lifetime != null && lifetime.compareTo(LIFETIME_MIN) >= 0) {
            connection.after(lifetime.minus(lifetime.dividedBy(10)), this::ask);
        }
    }

    private void ask() {
        isAsked = true;
        BaseCommand challenge = PulsarFrame.of(BaseCommand.Type.AUTH_CHALLENGE);
        challenge.setAuthChallenge().setChallenge().setAuthMethodName("token").setAuthData(REFRESH.getBytes(UTF_8));
        session.send(challenge);
    }

    private void logInAgain(PulsarFrame frame) {
        if (!isAsked) {
            throw PulsarError.notAllowed("send AUTH_RESPONSE only after AUTH_CHALLENGE");
        }
        isAsked = false;
        String token =
                new String(frame.command().getAuthResponse().getResponse().getAuthData(), UTF_8);
        connection.logIn(Logins.authorization(null, token.strip()), refusal -> {
            if (refusal == null) {
                schedule();
            } else {
                session.fail(refusal);
            }
        });
    }
}
