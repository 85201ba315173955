/**
 * Records, batches of records, and the hash of keys. Clients and nodes must agree on these byte by byte. Apart from the loading of native
 * libraries and the clock, the package has only functions over bytes, without I/O or threads.
 *
 * <p>A compressed batch of 58 KB can contain ten million headers. So a node decompresses and checks each batch when it arrives, without
 * creating objects ({@code PlainRecords}). If only readers checked, the log would store batches that nobody can read, and their producers
 * would not know. Caches and the prefetch of clients count decoded bytes. Rates, retention and bytes in flight count the bytes as they are
 * sent.
 */
@NullMarked
package io.holdfast.record;

import org.jspecify.annotations.NullMarked;
