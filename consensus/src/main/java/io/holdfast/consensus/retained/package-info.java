/**
 * The retained message of each subject, as replicated state of its shard.
 *
 * <p>A row names its writer, so it can refuse that client's earlier writes, such as the retry of a node that has lost the connection. A
 * deletion leaves a row for that purpose. A will counts with the time at which it was due, so it does not replace what another client has
 * retained since.
 */
@NullMarked
package io.holdfast.consensus.retained;

import org.jspecify.annotations.NullMarked;
