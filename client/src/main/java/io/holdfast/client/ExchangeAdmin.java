package io.holdfast.client;

import io.holdfast.client.grpc.ExchangeMessages;
import io.holdfast.record.DeclaredNames;
import io.holdfast.v1.BindRequest;
import io.holdfast.v1.DeclareExchangeRequest;
import io.holdfast.v1.DeclareNamespaceRequest;
import io.holdfast.v1.DeclareQueueRequest;
import io.holdfast.v1.DeleteExchangeRequest;
import io.holdfast.v1.DeleteNamespaceRequest;
import io.holdfast.v1.DeleteQueueRequest;
import io.holdfast.v1.ExchangeServiceGrpc;
import io.holdfast.v1.ExchangeServiceGrpc.ExchangeServiceBlockingStub;
import io.holdfast.v1.GetExchangeRequest;
import io.holdfast.v1.GetQueueRequest;
import io.holdfast.v1.ListBindingsRequest;
import io.holdfast.v1.ListBindingsResponse;
import io.holdfast.v1.ListExchangesRequest;
import io.holdfast.v1.ListExchangesResponse;
import io.holdfast.v1.ListNamespacesRequest;
import io.holdfast.v1.ListNamespacesResponse;
import io.holdfast.v1.ListQueuesRequest;
import io.holdfast.v1.ListQueuesResponse;
import io.holdfast.v1.PurgeQueueRequest;
import io.holdfast.v1.UnbindRequest;
import java.util.List;
import java.util.function.Function;

/**
 * Manages the namespaces, exchanges, declared queues and bindings that clients of AMQP and STOMP use. To declare what exists with the same
 * settings, or to delete what does not exist, is no error. A list includes every change that was made before the call, and leaves out what
 * the user may not describe. Methods block, try other nodes if one does not answer, and throw {@link HoldfastException}. Thread-safe.
 *
 * <p>The value of an argument or a header is null, or a {@code String}, {@code Boolean}, {@code Long}, {@code Float}, {@code Double},
 * {@code BigDecimal}, {@code Instant} (whole seconds), {@code ByteBuffer}, {@code List} or {@code Map}. Smaller integers become {@code Long},
 * and {@code byte[]} becomes {@code ByteBuffer}.
 */
public final class ExchangeAdmin {
    /** The namespace that always exists. */
    public static final String DEFAULT_NAMESPACE = DeclaredNames.ROOT;

    /** In place of a namespace, for lists. */
    public static final String ALL_NAMESPACES = "";

    private final UnaryCalls calls;

    ExchangeAdmin(UnaryCalls calls) {
        this.calls = calls;
    }

    /** A new namespace has the standard exchanges, such as {@code amq.direct}. */
    public void declareNamespace(String name) {
        repeat(service -> service.declareNamespace(
                DeclareNamespaceRequest.newBuilder().setName(name).build()));
    }

    /** Sorted. */
    public List<String> namespaces() {
        ListNamespacesRequest.Builder request =
                ListNamespacesRequest.newBuilder().setLinearizable(true);
        return calls.pages(
                        ExchangeServiceGrpc::newBlockingStub,
                        (service, token) -> service.listNamespaces(
                                request.setPageToken(token).build()),
                        ListNamespacesResponse::getNextPageToken)
                .flatMap(page -> page.getNamesList().stream())
                .toList();
    }

    /** Deletes its exchanges, and its queues with their messages. Ends its connections. */
    public void deleteNamespace(String name) {
        repeat(service -> service.deleteNamespace(
                DeleteNamespaceRequest.newBuilder().setName(name).build()));
    }

    /** @throws HoldfastException DECLARATION_MISMATCH if it exists with other settings */
    public Exchange declare(Exchange exchange) {
        return declare(exchange, false);
    }

    /** Fails where {@link #declare(Exchange)} would. Changes nothing. */
    public void validate(Exchange exchange) {
        declare(exchange, true);
    }

    private Exchange declare(Exchange exchange, boolean planOnly) {
        DeclareExchangeRequest request = DeclareExchangeRequest.newBuilder()
                .setExchange(ExchangeMessages.toProto(exchange))
                .setPlanOnly(planOnly)
                .build();
        return ExchangeMessages.fromProto(
                repeat(service -> service.declareExchange(request)).getExchange());
    }

    /** @throws HoldfastException EXCHANGE_NOT_FOUND if there is no such exchange */
    public Exchange exchange(String namespace, String name) {
        GetExchangeRequest request = GetExchangeRequest.newBuilder()
                .setNamespace(namespace)
                .setName(name)
                .build();
        return ExchangeMessages.fromProto(
                repeat(service -> service.getExchange(request)).getExchange());
    }

    /** By namespace and name, without the default exchange. */
    public List<Exchange> exchanges(String namespace) {
        ListExchangesRequest.Builder request =
                ListExchangesRequest.newBuilder().setNamespace(namespace).setLinearizable(true);
        return calls.pages(
                        ExchangeServiceGrpc::newBlockingStub,
                        (service, token) -> service.listExchanges(
                                request.setPageToken(token).build()),
                        ListExchangesResponse::getNextPageToken)
                .flatMap(page -> page.getExchangesList().stream())
                .map(ExchangeMessages::fromProto)
                .toList();
    }

    /**
     * Deletes the bindings from it and to it, too.
     *
     * @param ifUnused fail with IN_USE if it is the source of a binding
     */
    public void deleteExchange(String namespace, String name, boolean ifUnused) {
        DeleteExchangeRequest request = DeleteExchangeRequest.newBuilder()
                .setNamespace(namespace)
                .setName(name)
                .setIfUnused(ifUnused)
                .build();
        repeat(service -> service.deleteExchange(request));
    }

    /** Throws what {@link #deleteExchange} would throw, and changes nothing. */
    public void validateExchangeDeletion(String namespace, String name, boolean ifUnused) {
        DeleteExchangeRequest request = DeleteExchangeRequest.newBuilder()
                .setNamespace(namespace)
                .setName(name)
                .setIfUnused(ifUnused)
                .setPlanOnly(true)
                .build();
        repeat(service -> service.deleteExchange(request));
    }

    /**
     * Declares a queue. Unless it is temporary, it is a queue group of a topic, which is created if it is missing.
     *
     * @param queue not exclusive. If its name is empty, the node chooses one
     * @throws HoldfastException DECLARATION_MISMATCH if it exists with other settings
     */
    public DeclaredQueue declare(QueueDeclaration queue) {
        return declare(DeclareQueueRequest.newBuilder(), queue);
    }

    /** Fails where {@link #declare(QueueDeclaration)} would. Changes nothing. */
    public void validate(QueueDeclaration queue) {
        declare(DeclareQueueRequest.newBuilder().setPlanOnly(true), queue);
    }

    DeclaredQueue declare(DeclareQueueRequest.Builder how, QueueDeclaration queue) {
        DeclareQueueRequest request =
                how.setDeclaration(ExchangeMessages.toProto(queue)).build();
        return ExchangeMessages.fromProto(
                (queue.name().isEmpty()
                                ? once(service -> service.declareQueue(request))
                                : repeat(service -> service.declareQueue(request)))
                        .getQueue(),
                null);
    }

    /**
     * A queue with its counts.
     *
     * @throws HoldfastException QUEUE_NOT_FOUND if there is no such queue
     */
    public DeclaredQueue queue(String namespace, String name) {
        GetQueueRequest request = GetQueueRequest.newBuilder()
                .setNamespace(namespace)
                .setName(name)
                .build();
        return ExchangeMessages.fromProto(
                repeat(service -> service.getQueue(request)).getQueue());
    }

    /** By namespace and name, without counts. */
    public List<DeclaredQueue> queues(String namespace) {
        return queues(namespace, false);
    }

    /** As {@link #queues(String)}, but asks each queue for its counts. */
    public List<DeclaredQueue> queuesWithCounts(String namespace) {
        return queues(namespace, true);
    }

    private List<DeclaredQueue> queues(String namespace, boolean withCounts) {
        ListQueuesRequest.Builder request = ListQueuesRequest.newBuilder()
                .setNamespace(namespace)
                .setLinearizable(true)
                .setWithCounts(withCounts);
        return calls.pages(
                        ExchangeServiceGrpc::newBlockingStub,
                        (service, token) ->
                                service.listQueues(request.setPageToken(token).build()),
                        ListQueuesResponse::getNextPageToken)
                .flatMap(page -> page.getQueuesList().stream())
                .map(ExchangeMessages::fromProto)
                .toList();
    }

    /** Removes the messages that no consumer holds, and returns their number. */
    public long purgeQueue(String namespace, String name) {
        PurgeQueueRequest request = PurgeQueueRequest.newBuilder()
                .setNamespace(namespace)
                .setName(name)
                .build();
        return once(service -> service.purgeQueue(request)).getPurged();
    }

    /**
     * Deletes a queue with its bindings and its group. If it {@link DeclaredQueue#ownsTopic owns its topic}, it also deletes that topic and
     * the dead letters.
     *
     * @param ifUnused fail with IN_USE if it has consumers
     * @param ifEmpty fail with IN_USE if it has ready messages
     * @return the number of messages that were ready
     */
    public long deleteQueue(String namespace, String name, boolean ifUnused, boolean ifEmpty) {
        DeleteQueueRequest request = DeleteQueueRequest.newBuilder()
                .setNamespace(namespace)
                .setName(name)
                .setIfUnused(ifUnused)
                .setIfEmpty(ifEmpty)
                .build();
        return once(service -> service.deleteQueue(request)).getReady();
    }

    /** Throws what {@link #deleteQueue} would throw, and changes nothing. */
    public void validateQueueDeletion(String namespace, String name, boolean ifUnused, boolean ifEmpty) {
        DeleteQueueRequest request = DeleteQueueRequest.newBuilder()
                .setNamespace(namespace)
                .setName(name)
                .setIfUnused(ifUnused)
                .setIfEmpty(ifEmpty)
                .setPlanOnly(true)
                .build();
        repeat(service -> service.deleteQueue(request));
    }

    public void bind(Binding binding) {
        repeat(service -> service.bind(BindRequest.newBuilder()
                .setBinding(ExchangeMessages.toProto(binding))
                .build()));
    }

    public void unbind(Binding binding) {
        repeat(service -> service.unbind(UnbindRequest.newBuilder()
                .setBinding(ExchangeMessages.toProto(binding))
                .build()));
    }

    /** By namespace, destination and source. */
    public List<Binding> bindings(String namespace) {
        ListBindingsRequest.Builder request =
                ListBindingsRequest.newBuilder().setNamespace(namespace).setLinearizable(true);
        return calls.pages(
                        ExchangeServiceGrpc::newBlockingStub,
                        (service, token) ->
                                service.listBindings(request.setPageToken(token).build()),
                        ListBindingsResponse::getNextPageToken)
                .flatMap(page -> page.getBindingsList().stream())
                .map(ExchangeMessages::fromProto)
                .toList();
    }

    /**
     * Returns when each queue that the message is routed to has it.
     *
     * @return false if no queue was bound for the message, so that it is gone
     */
    public boolean publish(ExchangeMessage message) {
        return once(service -> service.publishToExchange(ExchangeMessages.toProto(message)))
                .getRouted();
    }

    private <T> T repeat(Function<ExchangeServiceBlockingStub, T> call) {
        return calls.repeat(ExchangeServiceGrpc::newBlockingStub, call);
    }

    private <T> T once(Function<ExchangeServiceBlockingStub, T> call) {
        return calls.once(ExchangeServiceGrpc::newBlockingStub, call);
    }
}
