/** The memory of records and other responses on their way to clients. */
@NullMarked
package io.holdfast.node.response;

import org.jspecify.annotations.NullMarked;
