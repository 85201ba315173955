package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.node.log.RecordConversion;
import io.holdfast.node.response.Reservation;
import io.holdfast.node.response.ResponseSink;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.live.RecordLocation;
import io.holdfast.subject.Subject;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One large message, held and counted once for all MQTT sessions that are sending it. It makes progress as long as one of their clients
 * reads. Any thread.
 */
final class SharedMessage implements ResponseSink {
    /** A client that has had the message for a shorter time is not evicted with the others. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(5);

    final Key key;
    final CompletableFuture<Reservation> memory;

    /** Guarded by the {@link ReadAheadMemory}. */
    int users;

    private final LongSupplier nanoTime;
    private final Map<PageMemory, Reader> readers = new ConcurrentHashMap<>(2);
    private @Nullable LiveMessage message;

    /** Only the budget's check uses it, like that of the readers. */
    private long sentBytes;

    /** @param variant tells different retained messages apart that agree in all else */
    record Key(Subject subject, @Nullable RecordLocation place, long timestampMs, long bytes, int variant) {}

    private static final class Reader {
        final ResponseSink sink;
        final long sinceNanos;
        long sentBytes = -1;

        Reader(ResponseSink sink, long sinceNanos) {
            this.sink = sink;
            this.sinceNanos = sinceNanos;
        }
    }

    SharedMessage(Key key, CompletableFuture<Reservation> memory, LongSupplier nanoTime) {
        this.key = key;
        this.memory = memory;
        this.nanoTime = nanoTime;
    }

    /** The instance that all sessions use instead of their own. Null if its content differs. Only when the memory is granted. */
    @Nullable
    LiveMessage replace(LiveMessage own) {
        LiveMessage first = setIfFirst(own);
        return key.place != null || RecordConversion.toApi(first.record()).equals(RecordConversion.toApi(own.record()))
                ? first
                : null;
    }

    private synchronized LiveMessage setIfFirst(LiveMessage own) {
        LiveMessage first = Objects.requireNonNullElse(message, own);
        message = first;
        return first;
    }

    void addReader(PageMemory page, ResponseSink sink) {
        readers.put(page, new Reader(sink, nanoTime.getAsLong()));
        memory.join().sending(this);
    }

    void removeReader(PageMemory page) {
        readers.remove(page);
    }

    @Override
    public long sentBytes() {
        long fastest = 0;
        for (Reader reader : readers.values()) {
            long sent = reader.sink.sentBytes();
            fastest = Math.max(fastest, reader.sentBytes < 0 ? 0 : sent - reader.sentBytes);
            reader.sentBytes = sent;
        }
        sentBytes += fastest;
        return sentBytes;
    }

    @Override
    public void evict() {
        long now = nanoTime.getAsLong();
        readers.values().stream()
                .filter(reader -> now - reader.sinceNanos >= GRACE_NANOS)
                .forEach(reader -> reader.sink.evict());
    }
}
