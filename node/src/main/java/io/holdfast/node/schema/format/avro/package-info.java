/** Avro schemas, and Avro records as JSON for people. */
@NullMarked
package io.holdfast.node.schema.format.avro;

import org.jspecify.annotations.NullMarked;
