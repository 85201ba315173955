/** What all calls of Pub/Sub share: names, lookups and errors. */
@NullMarked
package io.holdfast.protocols.pubsub.resource;

import org.jspecify.annotations.NullMarked;
