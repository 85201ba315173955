/** What all services share: deadlines, forwarding to the leader, retries, errors and answers. */
@NullMarked
package io.holdfast.node.request;

import org.jspecify.annotations.NullMarked;
