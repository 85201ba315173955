package io.holdfast.protocols.queues.exchange.route;

import io.holdfast.v1.Binding;
import io.holdfast.v1.TypedValue;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The bindings of an AMQP direct exchange, by their keys; or those of a fanout exchange, for which all keys are alike. */
final class KeyIndex implements BindingIndex {
    private static final List<String> ANY = List.of("");

    private final boolean keysCount;
    private final ConcurrentMultimap<String, Binding> byKey = new ConcurrentMultimap<>();

    KeyIndex(boolean keysCount) {
        this.keysCount = keysCount;
    }

    @Override
    public void add(Binding binding) {
        byKey.add(keysCount ? binding.getKey() : "", binding);
    }

    @Override
    public void remove(Binding binding) {
        byKey.remove(keysCount ? binding.getKey() : "", binding);
    }

    @Override
    public void match(List<String> keys, Map<String, TypedValue> headers, Consumer<Binding> found) {
        for (String key : keysCount ? keys : ANY) {
            byKey.get(key).forEach(found);
        }
    }
}
