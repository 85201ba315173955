/** The exchanges, declared queues and bindings of a namespace, as the metadata keep them. */
@NullMarked
package io.holdfast.consensus.topology;

import org.jspecify.annotations.NullMarked;
