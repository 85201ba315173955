package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** The jnats connections of a test, and the errors that nodes have sent them. They have default settings, but wait longer to connect. */
public final class NatsClients implements AutoCloseable {
    private final List<Connection> connections = new ArrayList<>();
    private final BlockingQueue<String> errors = new LinkedBlockingQueue<>();

    public Connection connect(String address) throws IOException, InterruptedException {
        return connect(address, options -> options);
    }

    public Connection connect(String address, UnaryOperator<Options.Builder> settings)
            throws IOException, InterruptedException {
        Options.Builder options = Options.builder()
                .server(address)
                .connectionTimeout(PATIENCE)
                .errorListener(new ErrorListener() {
                    @Override
                    public void errorOccurred(Connection connection, String error) {
                        errors.add(error);
                    }
                });
        Connection connection = Nats.connect(settings.apply(options).build());
        connections.add(connection);
        return connection;
    }

    public String nextError() throws InterruptedException {
        return errors.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    public static Message next(Subscription subscription) throws InterruptedException {
        Message message = subscription.nextMessage(PATIENCE);
        assertThat(message).as("a message for %s", subscription.getSubject()).isNotNull();
        return message;
    }

    @Override
    public void close() throws InterruptedException {
        for (Connection connection : connections) {
            connection.close();
        }
    }
}
