package io.holdfast.client;

import java.time.Instant;

/**
 * Something that the cluster decided or noticed.
 *
 * @param number rises with time; several events can have the same number
 * @param displayText the text with the names that clients gave, where it has encoded names of topics and groups
 */
public record ClusterEvent(long number, Instant time, String text, String displayText) {}
