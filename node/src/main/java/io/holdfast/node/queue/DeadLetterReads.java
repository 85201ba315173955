package io.holdfast.node.queue;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.consensus.filter.HeaderFilter;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.node.log.RecordConversion;
import io.holdfast.node.queue.letters.LetterTopic;
import io.holdfast.node.queue.letters.LetterTopics;
import io.holdfast.node.queue.letters.StoredDeadLetter;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.Compression;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.record.RecordHeader;
import io.holdfast.v1.DeadLetter;
import io.holdfast.v1.DeadLetterRange;
import io.holdfast.v1.Record;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Reads dead letters from the dead-letter topic, and converts them back to the original records. Any thread; does not block. */
final class DeadLetterReads {
    private static final int LETTERS_AT_ONCE = 10_000;
    private static final int PLAIN_BYTES_MAX = 1 << 20;

    private final LetterTopics topics;

    DeadLetterReads(LetterTopics topics) {
        this.topics = topics;
    }

    /** Identifies a dead letter: its original partition, and its number there. */
    private record Place(int partition, long number) {
        static Place of(DeadLetter letter) {
            return new Place(letter.getPartition(), letter.getNumber());
        }
    }

    /**
     * Makes a batch with the record for each letter that is found with its content.
     *
     * @param use gets about 1 MiB of the batches at a time, and the next ones after it has completed
     */
    CompletableFuture<Void> copies(
            RequestContext context,
            GroupRow group,
            List<DeadLetter> letters,
            Function<Map<DeadLetter, ByteString>, CompletableFuture<Void>> use) {
        LetterTopic topic = topics.of(group.getTopic(), group.getName());
        HeaderFilter filter = HeaderFilter.parse(group.getConfig().getFilter());
        long first =
                letters.stream().mapToLong(DeadLetter::getLetterOffset).min().orElse(0);
        return topics.range(context, topic)
                .thenCompose(range -> new Search(context, topic, filter, range, letters, use)
                        .from(
                                first < range.getBeforeOffset()
                                        ? Math.max(first, range.getFromOffset())
                                        : range.getFromOffset()));
    }

    private final class Search {
        private final RequestContext context;
        private final LetterTopic topic;
        private final HeaderFilter filter;
        private final DeadLetterRange range;
        private final Map<Place, DeadLetter> wanted = new HashMap<>();
        private final Function<Map<DeadLetter, ByteString>, CompletableFuture<Void>> use;

        Search(
                RequestContext context,
                LetterTopic topic,
                HeaderFilter filter,
                DeadLetterRange range,
                List<DeadLetter> letters,
                Function<Map<DeadLetter, ByteString>, CompletableFuture<Void>> use) {
            this.context = context;
            this.topic = topic;
            this.filter = filter;
            this.range = range;
            this.use = use;
            letters.forEach(letter -> wanted.put(Place.of(letter), letter));
        }

        CompletableFuture<Void> from(long offset) {
            return wanted.isEmpty() || offset >= range.getBeforeOffset()
                    ? CompletableFuture.completedFuture(null)
                    : topics.read(context, topic, range, offset, LETTERS_AT_ONCE)
                            .thenCompose(slice -> {
                                long next = slice.nextOffset(); // the next step must not keep the slice in memory
                                return use.apply(found(slice.letters())).thenCompose(ok -> from(next));
                            });
        }

        private Map<DeadLetter, ByteString> found(List<StoredDeadLetter> letters) {
            Map<DeadLetter, ByteString> found = new LinkedHashMap<>();
            for (StoredDeadLetter letter : letters) {
                DeadLetter place = letter.place();
                DeadLetter asked = place == null ? null : wanted.remove(Place.of(place));
                if (asked != null && letter.hasContent()) {
                    Record stored = letter.stored().getRecord();
                    LogRecord copy = copy(stored);
                    if (filter.matches(copy.headers())) { // it may ask for a header that copies lack
                        found.put(asked, batch(copy, stored.getSerializedSize()));
                    }
                }
            }
            return found;
        }
    }

    private static LogRecord copy(Record record) {
        LogRecord letter = RecordConversion.ofStored(record);
        Set<String> dropped = Set.of(HeaderNames.TTL_MS, HeaderNames.DELIVER_AT_MS);
        List<RecordHeader> headers = letter.headers().stream()
                .filter(header ->
                        !dropped.contains(header.name()) && !header.name().startsWith(HeaderNames.DEAD_LETTER_PREFIX))
                .toList();
        return new LogRecord(letter.timestampMs(), letter.key(), letter.value(), headers);
    }

    private static ByteString batch(LogRecord copy, int bytes) {
        // A large record may have been accepted only because it was compressed.
        RecordBatchBuilder builder =
                new RecordBatchBuilder(bytes > PLAIN_BYTES_MAX ? Compression.ZSTD : Compression.NONE);
        builder.add(copy);
        return UnsafeByteOperations.unsafeWrap(builder.build());
    }
}
