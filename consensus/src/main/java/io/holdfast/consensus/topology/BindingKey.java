package io.holdfast.consensus.topology;

import com.google.common.hash.Hashing;
import com.google.protobuf.CodedOutputStream;
import io.holdfast.v1.Binding;
import io.holdfast.v1.TypedTable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;

/**
 * The identity of a binding within its namespace. The bindings of one destination are neighbours in the order.
 *
 * @param arguments a digest that does not depend on their order; empty if there are none
 */
public record BindingKey(boolean isToQueue, String destination, String source, String key, String arguments)
        implements Comparable<BindingKey> {
    private static final Comparator<BindingKey> ORDER = Comparator.comparing(BindingKey::isToQueue)
            .thenComparing(BindingKey::destination)
            .thenComparing(BindingKey::source)
            .thenComparing(BindingKey::key)
            .thenComparing(BindingKey::arguments);

    public static BindingKey of(Binding binding) {
        return new BindingKey(
                binding.hasQueue(),
                binding.hasQueue() ? binding.getQueue() : binding.getExchange(),
                binding.getSource(),
                binding.getKey(),
                binding.getArgumentsCount() == 0 ? "" : digest(binding));
    }

    /** Before each binding of this destination. */
    public static BindingKey first(boolean isToQueue, String destination) {
        return new BindingKey(isToQueue, destination, "", "", "");
    }

    /** Whether a binding has the destination of this key. */
    public boolean sharesDestination(Binding binding) {
        return binding.hasQueue() == isToQueue
                && destination.equals(isToQueue ? binding.getQueue() : binding.getExchange());
    }

    private static String digest(Binding binding) {
        TypedTable table =
                TypedTable.newBuilder().putAllFields(binding.getArgumentsMap()).build();
        byte[] bytes = new byte[table.getSerializedSize()];
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        out.useDeterministicSerialization();
        try {
            table.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Hashing.sha256().hashBytes(bytes).toString();
    }

    @Override
    public int compareTo(BindingKey other) {
        return ORDER.compare(this, other);
    }
}
