/** What all services share: the connections of callers, deadlines, forwarding to the leader, retries, errors and answers. */
@NullMarked
package io.holdfast.node.request;

import org.jspecify.annotations.NullMarked;
