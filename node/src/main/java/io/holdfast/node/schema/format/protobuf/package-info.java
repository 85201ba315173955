/** Protobuf schemas. Wire parses their text, and Google's library links them and reads their records. */
@NullMarked
package io.holdfast.node.schema.format.protobuf;

import org.jspecify.annotations.NullMarked;
