/** The calls of Pub/Sub that publish, deliver and acknowledge messages. */
@NullMarked
package io.holdfast.protocols.pubsub.delivery;

import org.jspecify.annotations.NullMarked;
