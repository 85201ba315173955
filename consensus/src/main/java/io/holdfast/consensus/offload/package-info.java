/** The steps with which the leader of a partition adds objects to the tier, and deletes them. The node decides when. */
@NullMarked
package io.holdfast.consensus.offload;

import org.jspecify.annotations.NullMarked;
