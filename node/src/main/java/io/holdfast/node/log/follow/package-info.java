/**
 * Follows the partitions of a topic, on whichever nodes they are, for HTTP, subjects and MQTT.
 *
 * <p>A follower reads the log with a filter, so it costs only its position however slow it is. Subscribers at the end of a partition share
 * one wait. A position has offsets and no rights: filters and permissions decide what is read, so a forged position opens nothing.
 *
 * <p>A topic remembers when it last gained subjects, and which filters it has stopped listing ({@code FormerHomes}). Followers and MQTT's
 * sessions therefore find the earlier logs of a subject, and {@code HomeOrder} holds a record back until they have read these logs to their
 * ends. Offsets in the metadata would make each change wait for all partitions, and would miss the writes that are on their way. A merge by
 * append time alone would depend on clocks, so it decides only between logs that wait for each other.
 */
@NullMarked
package io.holdfast.node.log.follow;

import org.jspecify.annotations.NullMarked;
