/** Calls HTTP servers within limits of time and size, for nodes and the command line alike. */
@NullMarked
package io.holdfast.http;

import org.jspecify.annotations.NullMarked;
