/** The API of Google Pub/Sub, on the ports of gRPC and HTTP. A subscription is a queue group. */
@NullMarked
package io.holdfast.protocols.pubsub;

import org.jspecify.annotations.NullMarked;
