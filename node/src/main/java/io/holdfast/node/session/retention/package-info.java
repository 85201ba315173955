/** Keeps the records that sessions wait for beyond the retention of their topics. */
@NullMarked
package io.holdfast.node.session.retention;

import org.jspecify.annotations.NullMarked;
