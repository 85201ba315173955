package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.base.Throwables;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Address;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.ShutdownSignalException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** The connections of RabbitMQ's Java client in a test. They have default settings, but wait longer and do not reconnect. */
public final class AmqpClients implements AutoCloseable {
    private final List<Connection> connections = new ArrayList<>();

    public Connection connect(String address) throws IOException, TimeoutException {
        return connect(address, factory -> {});
    }

    public Connection connect(String address, Consumer<ConnectionFactory> settings)
            throws IOException, TimeoutException {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHandshakeTimeout((int) PATIENCE.toMillis());
        factory.setAutomaticRecoveryEnabled(false);
        settings.accept(factory);
        Connection connection = factory.newConnection(List.of(Address.parseAddress(address)));
        connections.add(connection);
        return connection;
    }

    public static BlockingQueue<Delivery> consume(Channel channel, String queue, boolean noAck) throws IOException {
        BlockingQueue<Delivery> deliveries = new LinkedBlockingQueue<>();
        channel.basicConsume(queue, noAck, (tag, delivery) -> deliveries.add(delivery), tag -> {});
        return deliveries;
    }

    public static <T> T next(BlockingQueue<T> arriving) throws InterruptedException {
        T next = arriving.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        assertThat(next).as("the next arrival").isNotNull();
        return next;
    }

    /** The code and the text with which the call closes its channel or its connection. */
    public static String errorOf(ThrowingCallable call) {
        Throwable thrown = catchThrowable(call);
        assertThat(thrown).as("the failure of the call").isNotNull();
        for (Throwable cause : Throwables.getCausalChain(thrown)) {
            if (cause instanceof ShutdownSignalException signal) {
                return describe(signal);
            }
        }
        return thrown.toString();
    }

    public static String describe(ShutdownSignalException signal) {
        if (signal.getReason() instanceof AMQP.Channel.Close close) {
            return close.getReplyCode() + " " + close.getReplyText();
        }
        return signal.getReason() instanceof AMQP.Connection.Close close
                ? close.getReplyCode() + " " + close.getReplyText()
                : signal.toString();
    }

    @Override
    public void close() {
        connections.forEach(connection -> connection.abort((int) PATIENCE.toMillis()));
    }
}
