/** The commands of the schema registry, and the conversion between typed records and JSON. */
@NullMarked
package io.holdfast.cli.schema;

import org.jspecify.annotations.NullMarked;
