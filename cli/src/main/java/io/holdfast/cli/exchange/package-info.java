/** The commands for namespaces, exchanges, bindings and declared queues. */
@NullMarked
package io.holdfast.cli.exchange;

import org.jspecify.annotations.NullMarked;
