/** JSON Schema, from draft 4 to 2020-12. */
@NullMarked
package io.holdfast.node.schema.format.json;

import org.jspecify.annotations.NullMarked;
