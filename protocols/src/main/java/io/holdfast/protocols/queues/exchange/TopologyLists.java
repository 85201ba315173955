package io.holdfast.protocols.queues.exchange;

import static io.holdfast.v1.Action.ACTION_DESCRIBE;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.MessageLite;
import com.google.protobuf.StringValue;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.topology.BindingKey;
import io.holdfast.consensus.topology.Namespace;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.ExchangeAccess;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.Page;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.DeclaredNames;
import io.holdfast.v1.Binding;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.Exchange;
import io.holdfast.v1.ListBindingsRequest;
import io.holdfast.v1.ListBindingsResponse;
import io.holdfast.v1.ListExchangesRequest;
import io.holdfast.v1.ListExchangesResponse;
import io.holdfast.v1.ListNamespacesRequest;
import io.holdfast.v1.ListNamespacesResponse;
import io.holdfast.v1.ListQueuesRequest;
import io.holdfast.v1.ListQueuesResponse;
import io.holdfast.v1.QueueStatus;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists AMQP declarations for {@code ExchangeService}. The lists show what the caller may describe. A
 * page begins at the key in its token, without visiting earlier rows. Any thread.
 */
final class TopologyLists {
    private static final int COUNTED_MAX = 100;

    private final NodeContext node;
    private final Topology topology;
    private final QueueChanges queues;

    /**
     * One kind of row.
     *
     * @param key its parts, of which the first is the namespace
     * @param from the rows of a namespace from such a key on
     */
    private record Kind<T extends MessageLite>(
            int keyParts, Function<T, List<String>> key, BiFunction<Namespace, List<String>, Collection<T>> from) {}

    TopologyLists(NodeContext node, Topology topology, QueueChanges queues) {
        this.node = node;
        this.topology = topology;
        this.queues = queues;
    }

    CompletableFuture<ListNamespacesResponse> namespaces(RequestContext context, ListNamespacesRequest request) {
        Kind<StringValue> kind = new Kind<>(
                1,
                name -> List.of(name.getValue()),
                (namespace, key) -> maySee(context, namespace) ? List.of(StringValue.of(namespace.name())) : List.of());
        return selected(context, "", request.getLinearizable()).thenApply(namespaces -> {
            Page<StringValue> page =
                    page(namespaces, kind, name -> true, request.getPageSize(), request.getPageToken());
            return ListNamespacesResponse.newBuilder()
                    .setHeader(node.headers().header())
                    .addAllNames(
                            page.items().stream().map(StringValue::getValue).toList())
                    .setNextPageToken(page.nextToken())
                    .build();
        });
    }

    CompletableFuture<ListExchangesResponse> exchanges(RequestContext context, ListExchangesRequest request) {
        Kind<Exchange> kind = new Kind<>(
                2,
                exchange -> List.of(exchange.getNamespace(), exchange.getName()),
                (namespace, key) -> namespace.exchanges().from(key.get(1)));
        return selected(context, request.getNamespace(), request.getLinearizable())
                .thenApply(namespaces -> {
                    Page<Exchange> page = page(
                            namespaces,
                            kind,
                            one -> maySee(context, one),
                            request.getPageSize(),
                            request.getPageToken());
                    return ListExchangesResponse.newBuilder()
                            .setHeader(node.headers().header())
                            .addAllExchanges(page.items())
                            .setNextPageToken(page.nextToken())
                            .build();
                });
    }

    CompletableFuture<ListQueuesResponse> queues(RequestContext context, ListQueuesRequest request) {
        Kind<DeclaredQueue> kind = new Kind<>(
                2,
                queue -> List.of(
                        queue.getDeclaration().getNamespace(),
                        queue.getDeclaration().getName()),
                (namespace, key) -> namespace.queues().from(key.get(1)));
        int size = request.getWithCounts()
                ? Math.min(Page.size(request.getPageSize()), COUNTED_MAX)
                : request.getPageSize();
        return selected(context, request.getNamespace(), request.getLinearizable())
                .thenCompose(namespaces -> {
                    Page<DeclaredQueue> page =
                            page(namespaces, kind, one -> maySee(context, one), size, request.getPageToken());
                    return GrpcFutures.all(page.items().stream()
                                    .map(queue -> request.getWithCounts()
                                            ? counted(context, queue)
                                            : CompletableFuture.completedFuture(QueueStatus.newBuilder()
                                                    .setQueue(queue)
                                                    .build()))
                                    .toList())
                            .thenApply(statuses -> ListQueuesResponse.newBuilder()
                                    .setHeader(node.headers().header())
                                    .addAllQueues(statuses)
                                    .setNextPageToken(page.nextToken())
                                    .build());
                });
    }

    /** It does not count as a use of the queue, and it does not fail. */
    CompletableFuture<QueueStatus> counted(RequestContext context, DeclaredQueue queue) {
        QueueStatus.Builder status = QueueStatus.newBuilder().setQueue(queue);
        return queues.countsSoon(context, queue)
                .handle((counts, failure) -> failure == null
                        ? status.setCounts(counts).build()
                        : status.setError(Errors.item(Errors.ofRead(failure))).build());
    }

    CompletableFuture<ListBindingsResponse> bindings(RequestContext context, ListBindingsRequest request) {
        Kind<Binding> kind = new Kind<>(
                6,
                TopologyLists::key,
                (namespace, key) -> (request.getSource().isEmpty()
                                ? namespace.bindings()
                                : namespace.bindingsFrom(request.getSource()))
                        .from(new BindingKey(!key.get(1).isEmpty(), key.get(2), key.get(3), key.get(4), key.get(5))));
        BindingKey destination = BindingKey.first(request.hasQueue(), request.getQueue() + request.getExchange());
        Predicate<Binding> isShown =
                binding -> (destination.destination().isEmpty() || destination.sharesDestination(binding))
                        && maySee(context, binding);
        return selected(context, request.getNamespace(), request.getLinearizable())
                .thenApply(namespaces -> {
                    Page<Binding> page = page(namespaces, kind, isShown, request.getPageSize(), request.getPageToken());
                    return ListBindingsResponse.newBuilder()
                            .setHeader(node.headers().header())
                            .addAllBindings(page.items())
                            .setNextPageToken(page.nextToken())
                            .build();
                });
    }

    private static List<String> key(Binding binding) {
        BindingKey key = BindingKey.of(binding);
        return List.of(
                binding.getNamespace(),
                key.isToQueue() ? "q" : "",
                key.destination(),
                key.source(),
                key.key(),
                key.arguments());
    }

    /** @param name empty for all */
    private CompletableFuture<Collection<Namespace>> selected(
            RequestContext context, String name, boolean isLinearizable) {
        CompletableFuture<Void> current = (isLinearizable || node.state().isLoading()) && !context.acceptsAnyReplica()
                ? topology.refreshed()
                : CompletableFuture.completedFuture(null);
        return current.thenComposeAsync(
                ok -> {
                    MetadataImage image = node.state().image();
                    return name.isEmpty()
                            ? CompletableFuture.completedFuture(
                                    image.namespaces().all().values())
                            : topology.findNamespace(DeclaredNames.namespace(name))
                                    .thenApply(List::of);
                },
                node.executor());
    }

    private static <T extends MessageLite> Page<T> page(
            Collection<Namespace> namespaces, Kind<T> kind, Predicate<T> isShown, int size, String token) {
        List<String> first = Collections.nCopies(kind.keyParts, "");
        List<String> after = token.isEmpty() ? first : parse(token, kind.keyParts);
        List<T> rows = new ArrayList<>();
        for (Namespace namespace : namespaces) {
            int order = namespace.name().compareTo(after.get(0));
            for (T row : order < 0 ? List.<T>of() : kind.from.apply(namespace, order == 0 ? after : first)) {
                if (rows.size() > Page.size(size)) {
                    break;
                }
                if (isShown.test(row) && !kind.key.apply(row).equals(after)) {
                    rows.add(row);
                }
            }
        }
        return Page.of(rows, row -> token(kind.key.apply(row)), size, "");
    }

    private static String token(List<String> key) {
        return key.stream()
                .map(part -> Base64.getUrlEncoder().withoutPadding().encodeToString(part.getBytes(UTF_8)))
                .collect(Collectors.joining("."));
    }

    private static List<String> parse(String token, int parts) {
        String[] encoded = token.split("\\.", parts);
        try {
            if (encoded.length == parts) {
                return Stream.of(encoded)
                        .map(part -> new String(Base64.getUrlDecoder().decode(part), UTF_8))
                        .toList();
            }
        } catch (IllegalArgumentException e) {
            // refused below
        }
        throw Refusal.invalid("use the page token of the page before, from the same list");
    }

    private boolean maySee(RequestContext context, Namespace namespace) {
        return may(context, Need.cluster(ACTION_DESCRIBE))
                || namespace.exchanges().values().stream().anyMatch(exchange -> maySee(context, exchange))
                || namespace.queues().values().stream().anyMatch(queue -> maySee(context, queue));
    }

    private boolean maySee(RequestContext context, Exchange exchange) {
        return may(context, ExchangeAccess.exchange(ACTION_DESCRIBE, exchange.getNamespace(), exchange.getName()));
    }

    private boolean maySee(RequestContext context, DeclaredQueue queue) {
        return may(context, ExchangeAccess.queue(ACTION_DESCRIBE, queue));
    }

    private boolean maySee(RequestContext context, Binding binding) {
        String namespace = binding.getNamespace();
        return may(context, ExchangeAccess.exchange(ACTION_DESCRIBE, namespace, binding.getSource()))
                && may(
                        context,
                        binding.hasQueue()
                                ? ExchangeAccess.toSeeQueue(
                                        node.state().image().namespaces(), namespace, binding.getQueue())
                                : ExchangeAccess.exchange(ACTION_DESCRIBE, namespace, binding.getExchange()));
    }

    private boolean may(RequestContext context, Need need) {
        return node.access().may(context.principal(), need);
    }
}
