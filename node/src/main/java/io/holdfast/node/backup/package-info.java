/** Takes the cut of a backup, and keeps its records until they are copied. */
@NullMarked
package io.holdfast.node.backup;

import org.jspecify.annotations.NullMarked;
