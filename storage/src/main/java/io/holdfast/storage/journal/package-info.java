/**
 * The journal of a node: the Raft logs and votes of many groups, with one flush for all.
 *
 * <p>The journal does not know which records are deleted, so every entry goes within its retention. A file that is used again keeps old
 * bytes for a part of that time, because to write zeros over it would double the writes. Large batches let a new file grow, which is faster
 * than writing it twice.
 *
 * <p>A running node has all votes in memory. So when it finds damage, it begins a new file, and the damaged one leaves. Each entry has its
 * own checksum, so that it can be read alone. A rewrite keeps it, so a damaged entry stops only its own replica.
 */
@NullMarked
package io.holdfast.storage.journal;

import org.jspecify.annotations.NullMarked;
