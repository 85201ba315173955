/**
 * Takes messages to the clients of sessions: live, from logs, from the queue groups of shared subscriptions, and retained ones.
 *
 * <p>A new subscription asks the leaders where the partitions end. If its session is behind, it keeps these offsets until the session
 * reaches them, and so gets no earlier record. A session that resumes or subscribes has missed the live copies of stored messages, so its
 * live messages wait for these ends too.
 *
 * <p>Retained messages come before all others of their subscription. One is left out if the client gets a newer retained message anyway, or
 * if a live message of its subject has waited too long. So the last value is the newest.
 *
 * <p>The shared filter {@code a/#} has separate groups for {@code a.>} and {@code a}, because a member may lack the permission for {@code
 * a}. In a home that is younger than the subscription's other groups, a new group begins at their time, because absent members are owed
 * these messages.
 */
@NullMarked
package io.holdfast.protocols.mqtt.session.delivery;

import org.jspecify.annotations.NullMarked;
