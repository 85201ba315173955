/**
 * Loads of clients, which write their requests and responses to histories.
 *
 * <p>One record in eight of {@code log} and {@code queue} has up to 20 KB. A request of {@code queue} settles up to twenty records, one of
 * {@code full-queue} up to 40.
 *
 * <p>In {@code pubsub}, publishers retry after 200 ms, and subscribers extend deadlines by 10 s. Google's defaults can wait longer than a
 * run.
 *
 * <p>In {@code table}, compaction removes a replaced record after 5 s, so the checker judges only scans that take less than 4 s.
 */
@NullMarked
package io.holdfast.chaos.workload;

import org.jspecify.annotations.NullMarked;
