package io.holdfast.cli.copy;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Collects items until they fill a call. For one thread. */
public final class CallBuffer<T> {
    private static final int BYTES_MAX = 512 << 10;

    private final int itemsMax;
    private final Consumer<List<T>> call;
    private final List<T> items = new ArrayList<>();
    private long bytes;

    public CallBuffer(int itemsMax, Consumer<List<T>> call) {
        this.itemsMax = itemsMax;
        this.call = call;
    }

    public void add(T item, long size) {
        if (items.size() == itemsMax || bytes + size > BYTES_MAX) {
            flush();
        }
        items.add(item);
        bytes += size;
    }

    public void flush() {
        if (!items.isEmpty()) {
            call.accept(List.copyOf(items));
            items.clear();
            bytes = 0;
        }
    }
}
