/** Parts of the log's pattern. They keep users' text from forging lines of the log and from controlling a terminal. */
@NullMarked
package io.holdfast.cli.log;

import org.jspecify.annotations.NullMarked;
