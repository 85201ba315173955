package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.subject.FilterMap;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/** The filters of all MQTT sessions of this node that get messages from logs. Any thread. */
final class TailReaders {
    private final FilterMap<Set<Reader>> byFilter = new FilterMap<>();

    /** Rises after a reader has got new filters. */
    private volatile long version;

    /** One session. */
    static final class Reader {
        /** Each with the number of subscriptions that have it. */
        private final Map<SubjectFilter, Integer> filters = new ConcurrentHashMap<>(1);

        private volatile long sinceVersion;

        /** A view, which changes with the filters. */
        Set<SubjectFilter> filters() {
            return filters.keySet();
        }

        /** Rises when it gets a new filter. */
        long version() {
            return sinceVersion;
        }

        /** Whether a search that began at this version has known all its filters. */
        boolean isKnownAt(long version) {
            return sinceVersion <= version;
        }
    }

    synchronized void add(Reader reader, SubjectFilter filter) {
        if (reader.filters.merge(filter, 1, Integer::sum) > 1) {
            return;
        }
        Set<Reader> readers = byFilter.get(filter);
        if (readers == null) {
            readers = ConcurrentHashMap.newKeySet(1);
            byFilter.put(filter, readers);
        }
        readers.add(reader);
        reader.sinceVersion = version + 1;
        version = reader.sinceVersion;
    }

    /** Undoes one {@link #add}. */
    void remove(Reader reader, SubjectFilter filter) {
        if (reader.filters.computeIfPresent(filter, (same, count) -> count == 1 ? null : count - 1) == null) {
            forget(reader, filter);
        }
    }

    void removeAll(Reader reader) {
        reader.filters().forEach(filter -> forget(reader, filter));
        reader.filters.clear();
    }

    private synchronized void forget(Reader reader, SubjectFilter filter) {
        Set<Reader> readers = Objects.requireNonNull(byFilter.get(filter));
        readers.remove(reader);
        if (readers.isEmpty()) {
            byFilter.remove(filter);
        }
    }

    long version() {
        return version;
    }

    void forEachMatch(Subject subject, BiConsumer<SubjectFilter, Set<Reader>> visitor) {
        byFilter.forEachMatch(subject, visitor);
    }
}
