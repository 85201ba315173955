package io.holdfast.protocols.pubsub.delivery;

import com.google.protobuf.ByteString;
import com.google.pubsub.v1.PublishRequest;
import com.google.pubsub.v1.PublishResponse;
import com.google.pubsub.v1.PublisherGrpc;
import com.google.pubsub.v1.PubsubMessage;
import io.grpc.Status.Code;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.GatewayOperations;
import io.holdfast.node.message.RecordAttributes;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.RequestContext;
import io.holdfast.protocols.pubsub.resource.PubSubErrors;
import io.holdfast.protocols.pubsub.resource.RangeChecks;
import io.holdfast.protocols.pubsub.resource.ResourceLookup;
import io.holdfast.v1.Header;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.Record;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Publishes Pub/Sub messages as records. The messages of a request have one ordering key, so they go to one partition together. Any thread. */
public final class PublishCalls {
    private static final int MESSAGES_MAX = 1000;
    private static final int REQUEST_BYTES_MAX = 10 << 20;
    private static final int ATTRIBUTES_MAX = 100;
    private static final int NAME_BYTES_MAX = 256;
    private static final int TEXT_BYTES_MAX = 1024;
    private static final String RESERVED = "goog";

    /** Google's clients put their traces into such attributes. */
    private static final String OF_CLIENTS = "googclient_";

    private final GatewayOperations operations;
    private final ResourceLookup resources;

    public PublishCalls(GatewayContext gateway, ResourceLookup resources) {
        this.operations = gateway.operations();
        this.resources = resources;
    }

    public void addTo(ApiService.Builder publisher) {
        publisher.unary(PublisherGrpc.getPublishMethod(), this::publish);
    }

    private CompletableFuture<PublishResponse> publish(RequestContext context, PublishRequest request) {
        RangeChecks.within("the number of messages", request.getMessagesCount(), 1, MESSAGES_MAX);
        RangeChecks.within("the bytes of a request", request.getSerializedSize(), 1, REQUEST_BYTES_MAX);
        ByteString key = request.getMessages(0).getOrderingKeyBytes();
        RangeChecks.within("the bytes of an ordering key", key.size(), 0, TEXT_BYTES_MAX);
        io.holdfast.v1.PublishRequest.Builder records = io.holdfast.v1.PublishRequest.newBuilder();
        request.getMessagesList().forEach(message -> records.addRecords(record(message, key)));
        return resources
                .topic(context, request.getTopic())
                .thenCompose(topic -> operations.call(
                        context,
                        LogServiceGrpc.getPublishMethod(),
                        records.setTopic(topic.name()).build()))
                .thenApply(response -> ids(response.getResultsList()));
    }

    private static Record record(PubsubMessage message, ByteString key) {
        if (message.getData().isEmpty() && message.getAttributesCount() == 0) {
            throw Refusal.invalid("give each message data, or at least one attribute");
        }
        if (!message.getOrderingKeyBytes().equals(key)) {
            throw PubSubErrors.of(Code.FAILED_PRECONDITION, "give all messages of a request the same ordering key");
        }
        RangeChecks.within("the number of attributes", message.getAttributesCount(), 0, ATTRIBUTES_MAX);
        Record.Builder record = Record.newBuilder().setValue(message.getData());
        message.getAttributesMap().forEach((name, value) -> record.addHeaders(header(name, value)));
        return (key.isEmpty() ? record : record.setKey(key)).build();
    }

    private static Header header(String name, String value) {
        RangeChecks.within(
                "the bytes of an attribute's key", ByteString.copyFromUtf8(name).size(), 1, NAME_BYTES_MAX);
        if (name.regionMatches(true, 0, RESERVED, 0, RESERVED.length()) && !name.startsWith(OF_CLIENTS)) {
            throw Refusal.invalid("use keys of attributes that do not begin with " + RESERVED);
        }
        Header header = RecordAttributes.header(name, value);
        RangeChecks.within(
                "the bytes of an attribute's value", header.getValue().size(), 0, TEXT_BYTES_MAX);
        return header;
    }

    private static PublishResponse ids(List<PublishResult> results) {
        PublishResponse.Builder response = PublishResponse.newBuilder();
        for (PublishResult result : results) {
            if (result.hasError()) {
                throw Errors.refusal(result.getError());
            }
            response.addMessageIds(RecordAttributes.id(result.getPartition(), result.getOffset()));
        }
        return response.build();
    }
}
