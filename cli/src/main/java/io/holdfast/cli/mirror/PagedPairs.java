package io.holdfast.cli.mirror;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Walks through the sorted lists of two clusters side by side, with one page of each in memory. */
final class PagedPairs {
    private PagedPairs() {}

    /** @param next the token of the next page; empty after the last one */
    record Page<T>(List<T> items, String next) {}

    /** Gets each item. The side that lacks it is null. */
    interface Visitor<T> {
        void visit(T either, @Nullable T source, @Nullable T target);
    }

    /** @param source returns the page with a token, which is empty for the first one */
    static <T> void walk(
            Function<String, Page<T>> source,
            Function<String, Page<T>> target,
            Comparator<T> order,
            Visitor<T> visitor) {
        PeekingIterator<T> from = items(source);
        PeekingIterator<T> to = items(target);
        while (from.hasNext() || to.hasNext()) {
            int side = !to.hasNext() ? -1 : !from.hasNext() ? 1 : order.compare(from.peek(), to.peek());
            T either = Objects.requireNonNull(side <= 0 ? from.peek() : to.peek());
            visitor.visit(either, side <= 0 ? from.next() : null, side >= 0 ? to.next() : null);
        }
    }

    private static <T> PeekingIterator<T> items(Function<String, Page<T>> pages) {
        return Iterators.peekingIterator(new AbstractIterator<T>() {
            private Iterator<T> page = Collections.emptyIterator();
            private @Nullable String token = "";

            @Override
            protected @Nullable T computeNext() {
                while (!page.hasNext() && token != null) {
                    Page<T> found = pages.apply(token);
                    page = found.items().iterator();
                    token = found.next().isEmpty() ? null : found.next();
                }
                return page.hasNext() ? page.next() : endOfData();
            }
        });
    }
}
