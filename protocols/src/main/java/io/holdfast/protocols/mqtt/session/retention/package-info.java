/**
 * Keeps the records that sessions wait for beyond the retention of their topics.
 *
 * <p>A leader collects the lowest position of each filter: from the shards, from the groups of shared subscriptions, and from the nodes for
 * sessions that store nothing. It fixes the overdue range before it asks, so a later subscription is owed none of it.
 */
@NullMarked
package io.holdfast.protocols.mqtt.session.retention;

import org.jspecify.annotations.NullMarked;
