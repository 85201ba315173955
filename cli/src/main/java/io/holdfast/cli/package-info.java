/**
 * The {@code holdfast} command: one class per command group.
 *
 * <p>{@code holdfast consume} may accept a record only after it is printed, but {@code System.out} hides write errors. So commands print
 * through {@code Output}, and {@code ArchitectureTest} forbids {@code System.out}. A pipe reports an error only for writes after its reader
 * has ended, so the command prints the last record of a batch a moment after the others. A pipe can still take records that its reader
 * never uses: scripts that need certainty use {@code queue poll} and {@code queue ack}.
 */
@NullMarked
package io.holdfast.cli;

import org.jspecify.annotations.NullMarked;
