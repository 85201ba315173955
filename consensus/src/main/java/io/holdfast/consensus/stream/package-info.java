/**
 * Streams: topics whose replicas know the subject and the size of each record. That is replicated state, so every replica decides
 * conditions and limits alike, in the entry that appends. The index of {@code subject} cannot do so: each node builds it later.
 *
 * <p>A record leaves in two steps. It is <i>removed</i> from the table at once, and <i>released</i> from the log by a later command. A
 * backup delays the release, or else it would miss a key that is overwritten while it copies. The log also takes removals cheaply only in
 * bulk.
 *
 * <p>A replay must decide as the first run did, so rows are written only with checkpoints. A replica takes one early if many have changed.
 */
@NullMarked
package io.holdfast.consensus.stream;

import org.jspecify.annotations.NullMarked;
