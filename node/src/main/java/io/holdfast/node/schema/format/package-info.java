/** What the formats of schemas have in common. A format knows nothing of the node, so the command line uses it too. */
@NullMarked
package io.holdfast.node.schema.format;

import org.jspecify.annotations.NullMarked;
