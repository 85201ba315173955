package io.holdfast.cli.copy;

import com.google.common.base.Strings;
import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import com.google.common.collect.Streams;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.holdfast.client.ExportedPage;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MessageIdBackups;
import io.holdfast.client.PreparedPage;
import io.holdfast.client.PreparedRecord;
import io.holdfast.client.ScheduledPage;
import io.holdfast.client.ScheduledRecord;
import io.holdfast.client.Topic;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectKeys;
import io.holdfast.v1.RetainedMessage;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads long lists with one page in memory, and compares them. */
public final class Pages {
    private static final int SCHEDULED_RECORDS = 1000;

    /** The order in which a cluster lists retained messages. */
    public static final Comparator<RetainedMessage> BY_SUBJECT = Comparator.comparing(
            one -> SubjectKeys.of(Subject.parse(one.getRecord().getSubject())), Arrays::compareUnsigned);

    private Pages() {}

    /** @param export returns the page for a token, which is empty for the first */
    public static Stream<byte[]> of(Function<String, ExportedPage> export) {
        return of(export, () -> {});
    }

    /** @param afterRead runs between the read of a page that has items and their use */
    public static Stream<byte[]> of(Function<String, ExportedPage> export, Runnable afterRead) {
        return of(export, ExportedPage::nextPage, ExportedPage::items, afterRead);
    }

    /** With the prepared records. Without those of a later topic with the same name. */
    public static Stream<ScheduledRecord> scheduled(HoldfastClient cluster, Topic topic) {
        return scheduled(cluster, topic, () -> {});
    }

    public static Stream<ScheduledRecord> scheduled(HoldfastClient cluster, Topic topic, Runnable afterRead) {
        return of(
                        token -> cluster.schedules().listAll(topic.name(), token, SCHEDULED_RECORDS),
                        ScheduledPage::nextPage,
                        ScheduledPage::records,
                        afterRead)
                .filter(one -> one.id().endsWith("-" + topic.id()));
    }

    /** See {@link MessageIdBackups}. */
    public static Stream<byte[]> messageIds(HoldfastClient cluster, Topic topic, int partition) {
        return MessageIdBackups.canHaveIds(topic)
                ? of(page -> cluster.mirrors().messageIds().export(topic, partition, page))
                : Stream.empty();
    }

    public static Stream<PreparedRecord> prepared(HoldfastClient cluster, Topic topic) {
        return of(
                token -> cluster.schedules().listPrepared(topic.name(), token, SCHEDULED_RECORDS),
                PreparedPage::nextPage,
                PreparedPage::records,
                () -> {});
    }

    private static <P, T> Stream<T> of(
            Function<String, P> read, Function<P, String> next, Function<P, List<T>> items, Runnable afterRead) {
        return Streams.stream(Iterators.concat(new AbstractIterator<Iterator<T>>() {
            private @Nullable String token = "";

            @Override
            protected @Nullable Iterator<T> computeNext() {
                if (token == null) {
                    return endOfData();
                }
                P page = read.apply(token);
                token = Strings.emptyToNull(next.apply(page));
                List<T> found = items.apply(page);
                if (!found.isEmpty()) {
                    afterRead.run();
                }
                return found.iterator();
            }
        }));
    }

    public static <M> Stream<M> parsed(Stream<byte[]> items, Parser<M> parser) {
        return items.map(item -> {
            try {
                return parser.parseFrom(item);
            } catch (InvalidProtocolBufferException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** Gets the items of two lists that have the same place in their order. */
    public interface Pair<T> {
        /** An argument is null if its list has no such item. */
        void accept(@Nullable T original, @Nullable T copy);
    }

    /** Walks two sorted lists side by side, and closes them. */
    public static <T> void match(Stream<T> originals, Stream<T> copies, Comparator<T> order, Pair<T> visitor) {
        try (originals;
                copies) {
            PeekingIterator<T> from = Iterators.peekingIterator(originals.iterator());
            PeekingIterator<T> to = Iterators.peekingIterator(copies.iterator());
            while (from.hasNext() || to.hasNext()) {
                int first = !from.hasNext() ? 1 : !to.hasNext() ? -1 : order.compare(from.peek(), to.peek());
                visitor.accept(first <= 0 ? from.next() : null, first >= 0 ? to.next() : null);
            }
        }
    }
}
