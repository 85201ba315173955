/**
 * Translates JetStream, as nats-server 2.10 has it. A stream is a topic, and a sequence is an offset plus 1. Buckets of keys and of objects
 * are conventions of the clients, and need no code here.
 *
 * <p>The connection that gets a consumer's messages also asks for them, with the calls of the API. So its user's permissions and its memory
 * apply, and a slow client loses nothing. A consumer is a queue group; only an ordered one is a position in the memory of its connection.
 */
@NullMarked
package io.holdfast.protocols.nats.jetstream;

import org.jspecify.annotations.NullMarked;
