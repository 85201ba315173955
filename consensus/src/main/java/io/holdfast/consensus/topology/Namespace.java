package io.holdfast.consensus.topology;

import io.holdfast.internal.v1.NamespaceRow;
import io.holdfast.internal.v1.RemovedRoute;
import io.holdfast.v1.Binding;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.Exchange;
import io.holdfast.v1.ExchangeType;
import io.holdfast.v1.TypedValue;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The exchanges, declared queues and bindings of one namespace, which AMQP calls a virtual host. Both ends of each binding exist. The default
 * exchange has no row. Immutable; a change costs O(log n) for each row that it adds or removes.
 */
public final class Namespace {
    /** In the namespace {@code /}, the exchange whose routing keys are subjects. */
    public static final String SUBJECTS = "amq.topic";

    private static final TrackedMap<BindingKey, Binding> UNBOUND = TrackedMap.empty();
    private static final Map<String, ExchangeType> BUILT_IN = Map.of(
            "amq.direct",
            ExchangeType.EXCHANGE_TYPE_DIRECT,
            "amq.fanout",
            ExchangeType.EXCHANGE_TYPE_FANOUT,
            SUBJECTS,
            ExchangeType.EXCHANGE_TYPE_TOPIC,
            "amq.headers",
            ExchangeType.EXCHANGE_TYPE_HEADERS,
            "amq.match",
            ExchangeType.EXCHANGE_TYPE_HEADERS);

    private final String name;
    private final long id;
    private final TrackedMap<String, Exchange> exchanges;
    private final TrackedMap<String, DeclaredQueue> queues;
    private final TrackedMap<BindingKey, Binding> bindings;
    private final TrackedMap<String, TrackedMap<BindingKey, Binding>> bySource;
    private final long bytes;
    private final long argumentValues;

    private Namespace(Draft draft) {
        this.name = draft.name;
        this.id = draft.id;
        this.exchanges = draft.exchanges;
        this.queues = draft.queues;
        this.bindings = draft.bindings;
        this.bySource = draft.bySource;
        this.bytes = draft.bytes;
        this.argumentValues = draft.argumentValues;
    }

    /** A new namespace, with the exchanges that each one has. */
    public static Namespace create(String name, long id) {
        Draft draft = new Draft(name, id);
        BUILT_IN.forEach((exchange, type) -> draft.add(Exchange.newBuilder()
                .setNamespace(name)
                .setName(exchange)
                .setType(type)
                .setDurable(true)
                .build()));
        return draft.build();
    }

    public static Namespace of(NamespaceRow row) {
        Draft draft = new Draft(row.getName(), row.getNamespaceId());
        row.getExchangesList().forEach(draft::add);
        row.getQueuesList().forEach(draft::add);
        row.getBindingsList().forEach(draft::add);
        return draft.build();
    }

    public NamespaceRow toRow() {
        return NamespaceRow.newBuilder()
                .setName(name)
                .setNamespaceId(id)
                .addAllExchanges(exchanges.values())
                .addAllQueues(queues.values())
                .addAllBindings(bindings.values())
                .build();
    }

    public String name() {
        return name;
    }

    /** Differs from that of an earlier namespace with the same name. */
    public long id() {
        return id;
    }

    public @Nullable Exchange exchange(String exchange) {
        return exchanges.get(exchange);
    }

    public @Nullable DeclaredQueue queue(String queue) {
        return queues.get(queue);
    }

    public TrackedMap<String, Exchange> exchanges() {
        return exchanges;
    }

    public TrackedMap<String, DeclaredQueue> queues() {
        return queues;
    }

    public TrackedMap<BindingKey, Binding> bindings() {
        return bindings;
    }

    /** The bindings from an exchange: the same object while they do not change. */
    public TrackedMap<BindingKey, Binding> bindingsFrom(String source) {
        TrackedMap<BindingKey, Binding> found = bySource.get(source);
        return found == null ? UNBOUND : found;
    }

    public List<Binding> bindingsTo(String queue) {
        BindingKey first = BindingKey.first(true, queue);
        return StreamSupport.stream(bindings.from(first).spliterator(), false)
                .takeWhile(first::sharesDestination)
                .toList();
    }

    /** The size of all rows. */
    public long bytes() {
        return bytes;
    }

    /** The number of values in the arguments of all rows, with nested ones. */
    public long argumentValues() {
        return argumentValues;
    }

    private static long count(Collection<TypedValue> values) {
        long count = values.size();
        for (TypedValue value : values) {
            count += count(value.getList().getValuesList())
                    + count(value.getTable().getFieldsMap().values());
        }
        return count;
    }

    public Draft change() {
        Draft draft = new Draft(name, id);
        draft.exchanges = exchanges;
        draft.queues = queues;
        draft.bindings = bindings;
        draft.bySource = bySource;
        draft.bytes = bytes;
        draft.argumentValues = argumentValues;
        return draft;
    }

    /**
     * Of the exchanges with one name, the oldest stays, which is the one that waiting records have met.
     *
     * @param removed the newest first
     */
    public Namespace with(List<RemovedRoute> removed) {
        Draft draft = change();
        for (RemovedRoute route : removed) {
            if (route.hasBinding()) {
                draft.add(route.getBinding());
            } else {
                draft.add(route.getExchange());
            }
        }
        return draft.build();
    }

    /** The next version of a namespace. A row that it adds replaces an existing one, but then counts twice for the sizes. One thread. */
    public static final class Draft {
        private final String name;
        private final long id;
        private TrackedMap<String, Exchange> exchanges = TrackedMap.empty();
        private TrackedMap<String, DeclaredQueue> queues = TrackedMap.empty();
        private TrackedMap<BindingKey, Binding> bindings = UNBOUND;
        private TrackedMap<String, TrackedMap<BindingKey, Binding>> bySource = TrackedMap.empty();
        private long bytes;
        private long argumentValues;
        /** Auto-delete exchanges that have lost their last binding. A list instead of recursion, because a chain of them can be long. */
        private final Deque<String> abandoned = new ArrayDeque<>();

        private Draft(String name, long id) {
            this.name = name;
            this.id = id;
        }

        public Draft add(Exchange exchange) {
            exchanges = exchanges.with(exchange.getName(), exchange);
            bytes += exchange.getSerializedSize();
            argumentValues += count(exchange.getArgumentsMap().values());
            return this;
        }

        public Draft add(DeclaredQueue queue) {
            queues = queues.with(queue.getDeclaration().getName(), queue);
            bytes += queue.getSerializedSize();
            argumentValues += count(queue.getDeclaration().getArgumentsMap().values());
            return this;
        }

        public Draft add(Binding binding) {
            BindingKey key = BindingKey.of(binding);
            TrackedMap<BindingKey, Binding> siblings = bySource.get(key.source());
            bySource = bySource.with(key.source(), (siblings == null ? UNBOUND : siblings).with(key, binding));
            bindings = bindings.with(key, binding);
            bytes += binding.getSerializedSize();
            argumentValues += count(binding.getArgumentsMap().values());
            return this;
        }

        public Draft removeExchange(String exchangeName) {
            Exchange exchange = exchanges.get(exchangeName);
            if (exchange != null) {
                exchanges = exchanges.without(exchangeName);
                bytes -= exchange.getSerializedSize();
                argumentValues -= count(exchange.getArgumentsMap().values());
                TrackedMap<BindingKey, Binding> outgoing = bySource.get(exchangeName);
                if (outgoing != null) {
                    outgoing.values().forEach(this::remove);
                }
                unbind(BindingKey.first(false, exchangeName));
            }
            return this;
        }

        public Draft removeQueue(String queueName) {
            DeclaredQueue queue = queues.get(queueName);
            if (queue != null) {
                queues = queues.without(queueName);
                bytes -= queue.getSerializedSize();
                argumentValues -= count(queue.getDeclaration().getArgumentsMap().values());
                unbind(BindingKey.first(true, queueName));
            }
            return this;
        }

        private void unbind(BindingKey first) {
            for (Binding binding : bindings.from(first)) {
                if (!first.sharesDestination(binding)) {
                    break;
                }
                remove(binding);
            }
        }

        public Draft remove(Binding binding) {
            BindingKey key = BindingKey.of(binding);
            Binding stored = bindings.get(key);
            TrackedMap<BindingKey, Binding> siblings = bySource.get(key.source());
            if (stored == null || siblings == null) {
                return this;
            }
            bindings = bindings.without(key);
            bytes -= stored.getSerializedSize();
            argumentValues -= count(stored.getArgumentsMap().values());
            if (siblings.size() > 1) {
                bySource = bySource.with(key.source(), siblings.without(key));
                return this;
            }
            bySource = bySource.without(key.source());
            Exchange source = exchanges.get(key.source());
            if (source != null && source.getAutoDelete()) {
                abandoned.add(key.source());
            }
            return this;
        }

        public Namespace build() {
            while (!abandoned.isEmpty()) {
                removeExchange(abandoned.remove());
            }
            return new Namespace(this);
        }
    }
}
