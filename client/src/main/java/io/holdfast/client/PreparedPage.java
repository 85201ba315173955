package io.holdfast.client;

import java.util.List;

/**
 * Prepared records, by partition, and there the oldest first.
 *
 * @param nextPage for the next call; empty if there are no more records
 * @param totalRecords how many prepared records the topic has, on all pages
 */
public record PreparedPage(List<PreparedRecord> records, String nextPage, long totalRecords) {}
