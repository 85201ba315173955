/**
 * RecordService: the work of a client library, done by the node. It chooses partitions, follows logs and keeps memberships of consumer
 * groups. It stores nothing of its own, so a client can continue at any node. See docs/design/api.md.
 */
@NullMarked
package io.holdfast.node.thinclient;

import org.jspecify.annotations.NullMarked;
