/**
 * The records of a partition that have moved to objects in a store. The objects have exactly the records from the partition's first offset
 * to before the start of the local log. One command both lists an object and trims the local log, and no second list exists. Only applied
 * commands make an object garbage, so the unknown outcome of an upload or a proposal deletes nothing.
 */
@NullMarked
package io.holdfast.consensus.tier;

import org.jspecify.annotations.NullMarked;
