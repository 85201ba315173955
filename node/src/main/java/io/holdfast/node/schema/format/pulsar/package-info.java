/** The schemas that clients of Pulsar declare. */
@NullMarked
package io.holdfast.node.schema.format.pulsar;

import org.jspecify.annotations.NullMarked;
