package io.holdfast.client.grpc;

import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.client.Binding;
import io.holdfast.client.Binding.DestinationType;
import io.holdfast.client.DeclaredQueue;
import io.holdfast.client.Exchange;
import io.holdfast.client.ExchangeMessage;
import io.holdfast.client.QueueDeclaration;
import io.holdfast.v1.ExchangeType;
import io.holdfast.v1.PublishToExchangeRequest;
import io.holdfast.v1.QueueCounts;
import io.holdfast.v1.QueueStatus;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Messages of the service for exchanges. */
public final class ExchangeMessages {
    private ExchangeMessages() {}

    public static io.holdfast.v1.Exchange toProto(Exchange exchange) {
        return io.holdfast.v1.Exchange.newBuilder()
                .setNamespace(exchange.namespace())
                .setName(exchange.name())
                .setType(
                        switch (exchange.type()) {
                            case DIRECT -> ExchangeType.EXCHANGE_TYPE_DIRECT;
                            case FANOUT -> ExchangeType.EXCHANGE_TYPE_FANOUT;
                            case TOPIC -> ExchangeType.EXCHANGE_TYPE_TOPIC;
                            case HEADERS -> ExchangeType.EXCHANGE_TYPE_HEADERS;
                            case OTHER -> ExchangeType.EXCHANGE_TYPE_UNSPECIFIED;
                        })
                .setDurable(exchange.durable())
                .setAutoDelete(exchange.autoDelete())
                .setInternal(exchange.internal())
                .setDelayed(exchange.delayed())
                .putAllArguments(TypedMessages.toProto(exchange.arguments()))
                .addAllPresetArguments(new TreeSet<>(exchange.presetArguments()))
                .build();
    }

    public static Exchange fromProto(io.holdfast.v1.Exchange exchange) {
        return new Exchange(
                exchange.getNamespace(),
                exchange.getName(),
                switch (exchange.getType()) {
                    case EXCHANGE_TYPE_DIRECT -> Exchange.Type.DIRECT;
                    case EXCHANGE_TYPE_FANOUT -> Exchange.Type.FANOUT;
                    case EXCHANGE_TYPE_TOPIC -> Exchange.Type.TOPIC;
                    case EXCHANGE_TYPE_HEADERS -> Exchange.Type.HEADERS;
                    case EXCHANGE_TYPE_UNSPECIFIED, UNRECOGNIZED -> Exchange.Type.OTHER;
                },
                exchange.getDurable(),
                exchange.getAutoDelete(),
                exchange.getInternal(),
                exchange.getDelayed(),
                TypedMessages.fromProto(exchange.getArgumentsMap()),
                Set.copyOf(exchange.getPresetArgumentsList()));
    }

    public static io.holdfast.v1.QueueDeclaration toProto(QueueDeclaration queue) {
        return io.holdfast.v1.QueueDeclaration.newBuilder()
                .setNamespace(queue.namespace())
                .setName(queue.name())
                .setDurable(queue.durable())
                .setExclusive(queue.exclusive())
                .setAutoDelete(queue.autoDelete())
                .putAllArguments(TypedMessages.toProto(queue.arguments()))
                .addAllPresetArguments(new TreeSet<>(queue.presetArguments()))
                .build();
    }

    public static DeclaredQueue fromProto(QueueStatus status) {
        return fromProto(status.getQueue(), status.hasCounts() ? status.getCounts() : null);
    }

    public static DeclaredQueue fromProto(io.holdfast.v1.DeclaredQueue queue, @Nullable QueueCounts counts) {
        io.holdfast.v1.QueueDeclaration declaration = queue.getDeclaration();
        return new DeclaredQueue(
                new QueueDeclaration(
                        declaration.getNamespace(),
                        declaration.getName(),
                        declaration.getDurable(),
                        declaration.getExclusive(),
                        declaration.getAutoDelete(),
                        TypedMessages.fromProto(declaration.getArgumentsMap()),
                        Set.copyOf(declaration.getPresetArgumentsList())),
                queue.getQueueId(),
                queue.hasLogged() ? queue.getLogged().getTopic() : null,
                queue.hasLogged() ? queue.getLogged().getGroup() : null,
                queue.getLogged().getOwnsTopic(),
                queue.getTemporary().getNodeId(),
                counts == null
                        ? null
                        : new DeclaredQueue.Counts(counts.getReady(), counts.getHeld(), counts.getConsumers()));
    }

    public static io.holdfast.v1.Binding toProto(Binding binding) {
        io.holdfast.v1.Binding.Builder message = io.holdfast.v1.Binding.newBuilder()
                .setNamespace(binding.namespace())
                .setSource(binding.source())
                .setKey(binding.key())
                .putAllArguments(TypedMessages.toProto(binding.arguments()));
        return (binding.destinationType() == DestinationType.QUEUE
                        ? message.setQueue(binding.destination())
                        : message.setExchange(binding.destination()))
                .build();
    }

    public static Binding fromProto(io.holdfast.v1.Binding binding) {
        return new Binding(
                binding.getNamespace(),
                binding.getSource(),
                binding.hasQueue() ? DestinationType.QUEUE : DestinationType.EXCHANGE,
                binding.hasQueue() ? binding.getQueue() : binding.getExchange(),
                binding.getKey(),
                TypedMessages.fromProto(binding.getArgumentsMap()));
    }

    public static PublishToExchangeRequest toProto(ExchangeMessage message) {
        return PublishToExchangeRequest.newBuilder()
                .setNamespace(message.namespace())
                .setExchange(message.exchange())
                .setRoutingKey(message.routingKey())
                .setBody(UnsafeByteOperations.unsafeWrap(message.body()))
                .putAllHeaders(TypedMessages.toProto(message.headers()))
                .putAllProperties(message.properties())
                .build();
    }
}
