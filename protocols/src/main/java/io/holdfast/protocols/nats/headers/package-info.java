/** NATS's block of headers, for core NATS and JetStream. */
@NullMarked
package io.holdfast.protocols.nats.headers;

import org.jspecify.annotations.NullMarked;
