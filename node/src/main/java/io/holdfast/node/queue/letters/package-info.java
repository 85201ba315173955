/** The dead letters of queue groups in their topics: lists, counts, redrives and purges, each in pages. */
@NullMarked
package io.holdfast.node.queue.letters;

import org.jspecify.annotations.NullMarked;
