/** Commands about transactions. */
@NullMarked
package io.holdfast.cli.transaction;

import org.jspecify.annotations.NullMarked;
