/** The transactional ids of a shard: their replicated state, and the leader that carries decisions to the participants. */
@NullMarked
package io.holdfast.consensus.transaction.coordinator;

import org.jspecify.annotations.NullMarked;
