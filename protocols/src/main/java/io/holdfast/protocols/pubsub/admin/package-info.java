/** The calls of Pub/Sub that show and change topics, subscriptions and snapshots. */
@NullMarked
package io.holdfast.protocols.pubsub.admin;

import org.jspecify.annotations.NullMarked;
