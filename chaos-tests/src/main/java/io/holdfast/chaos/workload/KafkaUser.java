package io.holdfast.chaos.workload;

import io.holdfast.chaos.history.History;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Permission;
import io.holdfast.client.Permission.Action;
import io.holdfast.client.Permission.ResourceType;
import io.holdfast.client.SecurityAdmin;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.jspecify.annotations.Nullable;

/**
 * A user whose Kafka clients log in with a password. It is also a client of the workload, which changes the password, takes a permission
 * away until another client is refused, and gives it back.
 */
final class KafkaUser implements Workload.Step {
    private static final String NAME = "kafka-user";
    private static final String SETTING = "holdfast.user";
    private static final Duration REFUSED_WITHIN = Duration.ofMinutes(3);
    private static final long PAUSE_MS = 500;
    private static final int PASSWORD_ONE_IN = 3;
    private static final int PASSWORDS_MAX = 3;

    private final SecurityAdmin security;
    private final History history;
    private final String topic;
    private final AtomicLong refusals = new AtomicLong();
    private volatile String password = password(0);
    private int passwords = 1;
    private @Nullable Permission revoked;
    private long refusalsBefore;
    private long deadlineNanos;

    /** @param history gets the changes as faults */
    KafkaUser(SecurityAdmin security, History history, String topic) {
        this.security = security;
        this.history = history;
        this.topic = topic;
    }

    private static String password(int number) {
        return "password number " + number;
    }

    /** Before there are faults. */
    void create() {
        Workload.make(() -> security.createUser(NAME, password, List.of()));
        Workload.make(() -> security.grant(List.of(may(Action.PUBLISH), may(Action.CONSUME))));
    }

    private Permission may(Action action) {
        return new Permission(NAME, action, ResourceType.TOPIC, topic);
    }

    /** Settings with which Kafka's clients log in as this user. */
    Map<String, Object> login() {
        return Map.of(
                "security.protocol",
                "SASL_SSL",
                "sasl.mechanism",
                "SCRAM-SHA-512",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required;",
                "sasl.client.callback.handler.class",
                CurrentPassword.class,
                "reconnect.backoff.ms",
                500,
                SETTING,
                this);
    }

    /** To be called when a request has failed. Returns whether the reason is a missing permission. */
    boolean isRefused(@Nullable Throwable failure) {
        if (failure instanceof TopicAuthorizationException) {
            refusals.incrementAndGet();
            return true;
        }
        return false;
    }

    @Override
    public void take(Random random) {
        try {
            if (revoked == null) {
                changePassword(random);
                refusalsBefore = refusals.get();
                deadlineNanos = System.nanoTime() + REFUSED_WITHIN.toNanos();
                revoked = may(random.nextBoolean() ? Action.PUBLISH : Action.CONSUME);
            } else if (refusals.get() == refusalsBefore) {
                if (System.nanoTime() > deadlineNanos) {
                    throw new IllegalStateException("no client is refused without " + revoked);
                }
                security.revoke(List.of(revoked));
                history.fault("revoke", revoked.action().toString());
            } else {
                history.fault("grant", revoked.action().toString());
                security.grant(List.of(revoked));
                revoked = null;
            }
        } catch (HoldfastException e) {
            // The metadata have no leader now. The next step repeats the change.
        }
        Workload.pause(PAUSE_MS);
    }

    /** At most twice, because nodes refuse an address for up to a minute if its clients use an old password too often. */
    private void changePassword(Random random) {
        if (passwords < PASSWORDS_MAX && random.nextInt(PASSWORD_ONE_IN) == 0) {
            String next = password(passwords);
            security.updateUser(NAME, changed -> changed.password(next));
            password = next;
            passwords++;
            history.fault("change-password", passwords);
        }
    }

    /** Gives Kafka's clients the password at the time of each login, as if it were in a file. */
    public static final class CurrentPassword implements AuthenticateCallbackHandler {
        private @Nullable KafkaUser user;

        @Override
        public void configure(Map<String, ?> settings, String mechanism, List<AppConfigurationEntry> jaas) {
            user = (KafkaUser) settings.get(SETTING);
        }

        @Override
        public void handle(Callback[] questions) {
            for (Callback question : questions) {
                if (question instanceof NameCallback name) {
                    name.setName(NAME);
                } else if (question instanceof PasswordCallback secret && user != null) {
                    secret.setPassword(user.password.toCharArray());
                }
            }
        }

        @Override
        public void close() {
            // It holds nothing.
        }
    }
}
