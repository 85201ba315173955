package io.holdfast.protocols.jms.openwire;

import com.codahale.metrics.Counter;
import com.google.protobuf.ByteString;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.CommandConnection;
import io.holdfast.node.message.MessageSelector;
import io.holdfast.node.request.Errors;
import io.holdfast.protocols.jms.JmsSession;
import io.holdfast.record.Truncation;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.InvalidSelectorException;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.ResourceAllocationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.apache.activemq.command.Command;
import org.apache.activemq.command.ConnectionError;
import org.apache.activemq.command.ExceptionResponse;
import org.apache.activemq.command.Response;
import org.jspecify.annotations.Nullable;

/** Sends the commands and errors of one connection. On the event loop. */
final class OpenWireOutput {
    private static final int ERROR_CHARACTERS_MAX = 2_000;

    final CommandConnection connection;
    OpenWireCodec codec = new OpenWireCodec(OpenWireCodec.VERSION_MAX);

    /** Whether the client uses {@code failover:}. */
    boolean reconnects;

    private final Counter errors;
    private final Runnable closing;

    OpenWireOutput(CommandConnection connection, Counter errors, Runnable closing) {
        this.connection = connection;
        this.errors = errors;
        this.closing = closing;
    }

    void send(Command command) {
        connection.output().answer(codec.write(command, ByteString.EMPTY).toByteArray());
    }

    /** Tells the client the outcome of a command, unless it is a success that the client has not asked for. It never fails. */
    CompletableFuture<?> answer(Command command, CompletableFuture<?> outcome) {
        int id = command.getCommandId();
        boolean isAsked = command.isResponseRequired();
        BiFunction<Object, @Nullable Throwable, Boolean> tell = (ok, failure) -> {
            if (failure != null && reconnects && JmsSession.isOfThisNode(failure)) {
                close(); // the client repeats the command on another node
            } else if (isAsked) {
                Response response = failure == null ? new Response() : new ExceptionResponse(exception(failure));
                response.setCorrelationId(id);
                send(response);
            } else if (failure != null) {
                report(failure);
            }
            return failure == null;
        };
        return outcome.isDone() ? outcome.handle(tell) : outcome.handleAsync(tell, connection.loop());
    }

    /** The client passes it to its exception listener. */
    void report(Throwable failure) {
        ConnectionError error = new ConnectionError();
        error.setException(exception(failure));
        send(error);
    }

    void fail(Throwable failure) {
        errors.inc();
        report(failure);
        close();
    }

    void close() {
        connection.close();
        closing.run();
    }

    private static JMSException exception(Throwable failure) {
        if (FutureFailures.of(failure) instanceof JMSException own) {
            return own;
        }
        Refusal refusal = Errors.refusal(failure);
        String text = text(refusal);
        return switch (refusal.reason()) {
            case ERROR_REASON_UNAUTHENTICATED, ERROR_REASON_PERMISSION_DENIED -> new JMSSecurityException(text);
            case ERROR_REASON_QUEUE_NOT_FOUND, ERROR_REASON_QUEUE_LOCKED -> new InvalidDestinationException(text);
            case ERROR_REASON_TOPIC_FULL, ERROR_REASON_OVERLOADED, ERROR_REASON_QUOTA_EXCEEDED ->
                new ResourceAllocationException(text);
            default -> MessageSelector.isInvalid(refusal) ? new InvalidSelectorException(text) : new JMSException(text);
        };
    }

    static String text(Refusal refusal) {
        return Truncation.abbreviate(refusal.message(), ERROR_CHARACTERS_MAX);
    }
}
