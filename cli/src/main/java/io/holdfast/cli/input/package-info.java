/** Turns the input of {@code produce} into records: lines of bytes, lists of keys, JSON lines and CSV. An input is for one thread. */
@NullMarked
package io.holdfast.cli.input;

import org.jspecify.annotations.NullMarked;
