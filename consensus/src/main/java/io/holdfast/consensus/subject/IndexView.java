package io.holdfast.consensus.subject;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.storage.state.DerivedTable;
import io.holdfast.subject.KeySearch;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.subject.SubjectKeys;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A snapshot of one partition's subject index. Counts its look-ups, the steps. One thread, which also closes it. */
final class IndexView implements AutoCloseable {
    private static final long[] NONE = {};

    private final DerivedTable.Cursor rows;
    private final IndexCoverage coverage;
    private final byte[] prefix;
    private int steps;

    private IndexView(DerivedTable.Cursor rows, GroupId group, IndexCoverage coverage) {
        this.rows = rows;
        this.coverage = coverage;
        this.prefix = IndexRows.prefix(group, coverage.generation());
    }

    /** A partition without rows has an empty coverage. */
    static IndexView of(DerivedTable table, GroupId group) throws IOException {
        DerivedTable.Cursor rows = table.cursor(group.bytes());
        try {
            byte[] key = IndexRows.coverageKey(group);
            boolean exists = rows.seek(key) && Arrays.equals(rows.key(), key);
            return new IndexView(rows, group, exists ? IndexCoverage.decode(rows.value()) : IndexCoverage.empty(1, 0));
        } catch (IOException | RuntimeException e) {
            rows.close();
            throw e;
        }
    }

    IndexCoverage coverage() {
        return coverage;
    }

    int steps() {
        return steps;
    }

    /** The subjects that match filters, in order. */
    final class Walk {
        private final KeySearch search;
        private byte @Nullable [] rest;

        Walk(List<SubjectFilter> filters, byte[] from) {
            search = new KeySearch(filters);
            rest = search.next(from);
        }

        /** Where the subjects begin that were not visited yet; null if there are none. */
        byte @Nullable [] rest() {
            return rest;
        }

        /** Makes one step. Returns the subject that it finds, or null if that one does not match. */
        byte @Nullable [] step() throws IOException {
            byte[] key = rest == null ? null : seek(IndexRows.bound(prefix, rest));
            if (key == null) {
                rest = null;
                return null;
            }
            byte[] subject = IndexRows.subject(prefix, key);
            rest = search.next(subject);
            if (!Arrays.equals(rest, subject)) {
                return null;
            }
            rest = search.next(SubjectKeys.after(subject));
            return subject;
        }
    }

    /** The offsets of the subject's first chunk that reaches this offset; empty if there is none. It may begin earlier. */
    long[] chunkFrom(byte[] subject, long offset) throws IOException {
        byte[] key = seek(IndexRows.chunkKey(prefix, subject, offset));
        return key != null && isOf(subject, key) ? IndexRows.offsets(key, rows.value()) : NONE;
    }

    /** The subject's last offset before this one; -1 if there is none. */
    long lastBefore(byte[] subject, long offset) throws IOException {
        long[] chunk = offset < coverage.until() ? chunkFrom(subject, offset) : NONE;
        for (int i = chunk.length - 1; i >= 0; i--) {
            if (chunk[i] < offset) {
                return chunk[i];
            }
        }
        steps++;
        if (offset <= 0 || !rows.seekBack(IndexRows.chunkKey(prefix, subject, offset - 1))) {
            return -1;
        }
        byte[] key = rows.key();
        return isInGeneration(key) && isOf(subject, key) ? IndexRows.lastOffset(key) : -1;
    }

    private byte @Nullable [] seek(byte[] bound) throws IOException {
        steps++;
        byte[] key = rows.seek(bound) ? rows.key() : null;
        return key != null && isInGeneration(key) ? key : null;
    }

    private boolean isInGeneration(byte[] key) {
        return key[prefix.length - 1] == coverage.generation();
    }

    private boolean isOf(byte[] subject, byte[] chunkKey) {
        return Arrays.equals(subject, IndexRows.subject(prefix, chunkKey));
    }

    @Override
    public void close() {
        rows.close();
    }
}
