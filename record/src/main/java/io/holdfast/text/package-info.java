/** Reads text as editors and shells save it, for nodes, clients and the command line alike. */
@NullMarked
package io.holdfast.text;

import org.jspecify.annotations.NullMarked;
