package io.holdfast.protocols.queues.exchange;

import static io.holdfast.protocols.queues.exchange.QueueHosts.OPERATOR;
import static io.holdfast.record.DeclaredNames.namespace;

import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.Headers;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.Operation;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.QueuePurpose;
import io.holdfast.v1.Action;
import io.holdfast.v1.BindRequest;
import io.holdfast.v1.BindResponse;
import io.holdfast.v1.Binding;
import io.holdfast.v1.DeclareExchangeRequest;
import io.holdfast.v1.DeclareExchangeResponse;
import io.holdfast.v1.DeclareNamespaceRequest;
import io.holdfast.v1.DeclareNamespaceResponse;
import io.holdfast.v1.DeclareQueueRequest;
import io.holdfast.v1.DeclareQueueResponse;
import io.holdfast.v1.DeleteExchangeRequest;
import io.holdfast.v1.DeleteExchangeResponse;
import io.holdfast.v1.DeleteNamespaceRequest;
import io.holdfast.v1.DeleteNamespaceResponse;
import io.holdfast.v1.DeleteQueueRequest;
import io.holdfast.v1.DeleteQueueResponse;
import io.holdfast.v1.Exchange;
import io.holdfast.v1.ExchangeServiceGrpc;
import io.holdfast.v1.GetExchangeRequest;
import io.holdfast.v1.GetExchangeResponse;
import io.holdfast.v1.GetQueueRequest;
import io.holdfast.v1.GetQueueResponse;
import io.holdfast.v1.PublishToExchangeRequest;
import io.holdfast.v1.PublishToExchangeResponse;
import io.holdfast.v1.PurgeQueueRequest;
import io.holdfast.v1.PurgeQueueResponse;
import io.holdfast.v1.UnbindRequest;
import io.holdfast.v1.UnbindResponse;
import java.util.concurrent.CompletableFuture;

/** The operations of ExchangeService. They only translate: AMQP and STOMP connections follow the same rules. Any thread. */
final class ExchangeOperations {
    private final Headers headers;
    private final NamespaceChanges namespaces;
    private final ExchangeChanges exchanges;
    private final QueueChanges queues;
    private final TopologyLists lists;

    ExchangeOperations(
            NodeContext node,
            Topology topology,
            NamespaceChanges namespaces,
            ExchangeChanges exchanges,
            QueueChanges queues) {
        this.headers = node.headers();
        this.namespaces = namespaces;
        this.exchanges = exchanges;
        this.queues = queues;
        this.lists = new TopologyLists(node, topology, queues);
    }

    ApiService service(Operation<PublishToExchangeRequest, PublishToExchangeResponse> publish) {
        return ApiService.of(ExchangeServiceGrpc.getServiceDescriptor())
                .unary(ExchangeServiceGrpc.getDeclareNamespaceMethod(), this::declareNamespace)
                .unary(ExchangeServiceGrpc.getListNamespacesMethod(), lists::namespaces)
                .unary(ExchangeServiceGrpc.getDeleteNamespaceMethod(), this::deleteNamespace)
                .unary(ExchangeServiceGrpc.getDeclareExchangeMethod(), this::declareExchange)
                .unary(ExchangeServiceGrpc.getGetExchangeMethod(), this::getExchange)
                .unary(ExchangeServiceGrpc.getListExchangesMethod(), lists::exchanges)
                .unary(ExchangeServiceGrpc.getDeleteExchangeMethod(), this::deleteExchange)
                .unary(ExchangeServiceGrpc.getDeclareQueueMethod(), this::declareQueue)
                .unary(ExchangeServiceGrpc.getGetQueueMethod(), this::getQueue)
                .unary(ExchangeServiceGrpc.getListQueuesMethod(), lists::queues)
                .unary(ExchangeServiceGrpc.getPurgeQueueMethod(), this::purgeQueue)
                .unary(ExchangeServiceGrpc.getDeleteQueueMethod(), this::deleteQueue)
                .unary(ExchangeServiceGrpc.getBindMethod(), this::bind)
                .unary(ExchangeServiceGrpc.getUnbindMethod(), this::unbind)
                .unary(ExchangeServiceGrpc.getListBindingsMethod(), lists::bindings)
                .unary(ExchangeServiceGrpc.getPublishToExchangeMethod(), publish)
                .build();
    }

    private CompletableFuture<DeclareNamespaceResponse> declareNamespace(
            RequestContext context, DeclareNamespaceRequest request) {
        return namespaces
                .declare(context, namespace(request.getName()))
                .thenApply(isChanged -> DeclareNamespaceResponse.newBuilder()
                        .setHeader(headers.header())
                        .build());
    }

    private CompletableFuture<DeleteNamespaceResponse> deleteNamespace(
            RequestContext context, DeleteNamespaceRequest request) {
        return namespaces
                .delete(context, namespace(request.getName()))
                .thenApply(isChanged -> DeleteNamespaceResponse.newBuilder()
                        .setHeader(headers.header())
                        .build());
    }

    private CompletableFuture<DeclareExchangeResponse> declareExchange(
            RequestContext context, DeclareExchangeRequest request) {
        Exchange asked = request.getExchange().toBuilder()
                .setNamespace(namespace(request.getExchange().getNamespace()))
                .build();
        return exchanges
                .declare(context, asked, request.getPlanOnly())
                .thenApply(exchange -> DeclareExchangeResponse.newBuilder()
                        .setHeader(headers.header())
                        .setExchange(exchange)
                        .build());
    }

    private CompletableFuture<GetExchangeResponse> getExchange(RequestContext context, GetExchangeRequest request) {
        return exchanges
                .get(context, namespace(request.getNamespace()), request.getName())
                .thenApply(exchange -> GetExchangeResponse.newBuilder()
                        .setHeader(headers.header())
                        .setExchange(exchange)
                        .build());
    }

    private CompletableFuture<DeleteExchangeResponse> deleteExchange(
            RequestContext context, DeleteExchangeRequest request) {
        return exchanges
                .delete(
                        context,
                        namespace(request.getNamespace()),
                        request.getName(),
                        request.getIfUnused(),
                        request.getPlanOnly())
                .thenApply(isChanged -> DeleteExchangeResponse.newBuilder()
                        .setHeader(headers.header())
                        .build());
    }

    private CompletableFuture<DeclareQueueResponse> declareQueue(RequestContext context, DeclareQueueRequest request) {
        DeclareQueueRequest.Builder asked = request.toBuilder();
        asked.getDeclarationBuilder()
                .setNamespace(namespace(request.getDeclaration().getNamespace()));
        return queues.declare(context, asked.build(), QueuePurpose.QUEUE, OPERATOR)
                .thenApply(status -> DeclareQueueResponse.newBuilder()
                        .setHeader(headers.header())
                        .setQueue(status.getQueue())
                        .build());
    }

    private CompletableFuture<GetQueueResponse> getQueue(RequestContext context, GetQueueRequest request) {
        String namespace = namespace(request.getNamespace());
        return queues.find(context, "GetQueue", Action.ACTION_DESCRIBE, namespace, request.getName(), OPERATOR)
                .thenCompose(queue -> lists.counted(context, queue))
                .thenApply(status -> GetQueueResponse.newBuilder()
                        .setHeader(headers.header())
                        .setQueue(status)
                        .build());
    }

    private CompletableFuture<PurgeQueueResponse> purgeQueue(RequestContext context, PurgeQueueRequest request) {
        return queues.purge(context, namespace(request.getNamespace()), request.getName(), OPERATOR)
                .thenApply(purged -> PurgeQueueResponse.newBuilder()
                        .setHeader(headers.header())
                        .setPurged(purged)
                        .build());
    }

    private CompletableFuture<DeleteQueueResponse> deleteQueue(RequestContext context, DeleteQueueRequest request) {
        QueueChanges.Conditions conditions =
                new QueueChanges.Conditions(request.getIfUnused(), request.getIfEmpty(), request.getPlanOnly());
        return queues.delete(context, namespace(request.getNamespace()), request.getName(), conditions, OPERATOR)
                .thenApply(ready -> DeleteQueueResponse.newBuilder()
                        .setHeader(headers.header())
                        .setReady(ready)
                        .build());
    }

    private CompletableFuture<BindResponse> bind(RequestContext context, BindRequest request) {
        return exchanges
                .bind(context, placed(request.getBinding()), OPERATOR)
                .thenApply(isChanged ->
                        BindResponse.newBuilder().setHeader(headers.header()).build());
    }

    private CompletableFuture<UnbindResponse> unbind(RequestContext context, UnbindRequest request) {
        return exchanges
                .unbind(context, placed(request.getBinding()), OPERATOR)
                .thenApply(isChanged ->
                        UnbindResponse.newBuilder().setHeader(headers.header()).build());
    }

    private static Binding placed(Binding binding) {
        return binding.toBuilder()
                .setNamespace(namespace(binding.getNamespace()))
                .build();
    }
}
