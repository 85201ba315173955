package io.holdfast.storage.journal;

import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * A request that the files up to a number leave the journal.
 *
 * @param groups whose entries must not get into a later file
 * @param done completes when these files are deleted
 */
record Erasure(Set<UUID> groups, long lastFile, long askedMs, CompletableFuture<Void> done) {
    /** Time for followers to get the last entries of these files. */
    static final long GRACE_MS = 5_000;

    boolean isDue(long nowMs) {
        return Math.abs(nowMs - askedMs) >= GRACE_MS;
    }

    Erasure upTo(long file) {
        return new Erasure(groups, Math.max(lastFile, file), askedMs, done);
    }
}
