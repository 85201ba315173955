package io.holdfast.protocols.queues.channel;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.message.BrokerChannel;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.MessageProperties;
import io.holdfast.node.message.MessageProperty;
import io.holdfast.node.request.Operation;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.DeclaredNames;
import io.holdfast.v1.PublishToExchangeRequest;
import io.holdfast.v1.PublishToExchangeResponse;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Publishes to an AMQP exchange for the API call {@code PublishToExchange}. Any thread. */
final class PublishOperation implements Operation<PublishToExchangeRequest, PublishToExchangeResponse> {
    private static final List<String> LABELS =
            Arrays.stream(MessageProperty.values()).map(MessageProperty::label).toList();

    private final BrokerContext parts;

    PublishOperation(BrokerContext parts) {
        this.parts = parts;
    }

    @Override
    public CompletableFuture<PublishToExchangeResponse> run(RequestContext context, PublishToExchangeRequest request) {
        BrokerMessage message = new BrokerMessage(
                request.getExchange(),
                request.getRoutingKey(),
                properties(request.getPropertiesMap()),
                request.getHeadersMap(),
                request.getBody());
        return new ChannelPublisher(parts, () -> context, DeclaredNames.namespace(request.getNamespace()), true)
                .publish(message, null)
                .thenApply(outcome -> {
                    parts.metrics().published(outcome);
                    outcome.checkNotLost();
                    return PublishToExchangeResponse.newBuilder()
                            .setHeader(parts.node().headers().header())
                            .setRouted(outcome == PublishOutcome.STORED)
                            .build();
                });
    }

    private static MessageProperties properties(Map<String, String> byLabel) {
        if (BrokerChannel.DIRECT_REPLY.equals(byLabel.get(MessageProperty.REPLY_TO.label()))) {
            throw Refusal.invalid("set reply-to to a queue: only a channel of AMQP can get direct replies");
        }
        MessageProperties.Builder properties = new MessageProperties.Builder();
        byLabel.forEach((label, value) -> {
            if (!LABELS.contains(label)) {
                throw Refusal.invalid("make '" + label + "' a header: the properties are " + String.join(", ", LABELS));
            }
            properties.set(MessageProperty.values()[LABELS.indexOf(label)], value);
        });
        return properties.build();
    }
}
