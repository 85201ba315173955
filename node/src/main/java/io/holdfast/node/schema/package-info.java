/** The schema registry. See docs/design/schemas.md. */
@NullMarked
package io.holdfast.node.schema;

import org.jspecify.annotations.NullMarked;
