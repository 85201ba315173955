/** The commands for the store to which topics move their older records. */
@NullMarked
package io.holdfast.cli.tier;

import org.jspecify.annotations.NullMarked;
