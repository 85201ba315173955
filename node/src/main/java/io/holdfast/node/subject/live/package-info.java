/**
 * Delivers messages to the present subscribers of all nodes, at most once and without the disk.
 *
 * <p>Each node tells the others its own filters. Raft has no part in that: interest ends with its node, and a shared table would make each
 * subscription wait for a flush.
 *
 * <p>Each pair of nodes has one ordered link for interest and messages. So a request cannot overtake the subscription of its reply subject.
 * Interest does not count for the link's buffer, and is never dropped. If too many changes are unconfirmed, the link restarts.
 *
 * <p>Changes are numbered, and a subscription is confirmed when all linked nodes have acknowledged its number. After a reconnect, a node
 * sends its whole set, and gets all messages until then.
 *
 * <p>Above 50,000 filters, a node announces wider ones. That costs traffic, but loses nothing. Filters of live groups stay exact.
 *
 * <p>For a live group, the publisher's node chooses the member's node. A node without a member returns the message, and the next one is
 * tried. "No responders" follows when all have returned it.
 *
 * <p>A subscriber that is behind pauses only the publishers of its filters. A paused link would delay all subjects.
 */
@NullMarked
package io.holdfast.node.subject.live;

import org.jspecify.annotations.NullMarked;
