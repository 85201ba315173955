package io.holdfast.client;

import java.time.Instant;

/**
 * A record that its partition keeps until it is committed or rolled back: see {@link Producer#prepare}.
 *
 * @param id its schedule id. A restore can change it, so store the message id in your database instead
 * @param group the producers that the cluster asks about the record
 * @param prepareTime by the clock of the leader
 */
public record PreparedRecord(String id, String messageId, String group, Instant prepareTime, ProducerRecord record) {}
