package io.holdfast.node.subject.live;

import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;

/** The message bodies in one subscriber's backlog that other backlogs can hold too. The lock of the backlog guards it. */
final class HeldContents {
    private final FanoutMemory memory;
    private Map<Object, Held> contents = Map.of();
    private long bytes;

    /** Each subscription of a connection can get the same content. */
    private static final class Held {
        final long bytes;
        int times;

        Held(long bytes) {
            this.bytes = bytes;
        }
    }

    HeldContents(FanoutMemory memory) {
        this.memory = memory;
    }

    /** What the subscriber has to read. */
    long bytes() {
        return bytes;
    }

    /** Each content is divided among its holders. */
    long proportionalBytes() {
        return contents.entrySet().stream()
                .mapToLong(one -> one.getValue().bytes / memory.holders(one.getKey()))
                .sum();
    }

    void add(Object content, long contentBytes) {
        if (contents.isEmpty()) {
            contents = new IdentityHashMap<>(2);
        }
        if (contents.computeIfAbsent(content, first -> new Held(contentBytes)).times++ == 0) {
            memory.take(content, contentBytes);
        }
        bytes += contentBytes;
    }

    void remove(Object content) {
        Held held = Objects.requireNonNull(contents.get(content));
        bytes -= held.bytes;
        if (--held.times == 0) {
            contents.remove(content);
            memory.release(content, held.bytes);
        }
        if (contents.isEmpty()) {
            contents = Map.of(); // a table never shrinks
        }
    }

    void clear() {
        contents.forEach((content, held) -> memory.release(content, held.bytes));
        contents = Map.of();
        bytes = 0;
    }
}
