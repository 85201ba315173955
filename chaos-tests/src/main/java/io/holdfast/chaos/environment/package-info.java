/**
 * Environments in which nodes run, and the faults that each supports.
 *
 * <p>Firewalls, {@code netem}, FUSE and device mapper need root or kernel modules, and a TCP proxy acknowledges data that a cut link would
 * lose. So the run makes its faults in these ways:
 *
 * <p>Namespaces. The run has its own network, mounts and processes. They disappear when it ends, however it ends. Each node has an address
 * on a bridge. To cut a connection in one direction, the sender gets a hardware address that does not exist.
 *
 * <p>Bad connections. A small program ({@code wire.c}) between a node and the bridge delays, loses, duplicates and reorders packets.
 *
 * <p>Loss of power. After {@code kill -9}, written data is still in the page cache, so a missing flush would not show. Therefore a library
 * ({@code faults.c}) that is loaded into the nodes records how to undo each write since the last flush of the file. To cut the power, the
 * run kills the process and undoes these writes. Created, renamed and deleted files become durable with the next flush of any file, as on
 * ext4. The library does not see writes through mmap, which nodes do not use.
 *
 * <p>Torn writes. A part of the data that was not flushed stays: the first writes and a piece of the next one, or any subset of the 4 KiB
 * pages. Each node keeps a different part. Data of a failed flush is gone, except for pages that were written and flushed again.
 *
 * <p>Clocks. The same library changes the time of day of one node, but not its monotonic clock.
 */
@NullMarked
package io.holdfast.chaos.environment;

import org.jspecify.annotations.NullMarked;
