package io.holdfast.client;

import java.util.List;

/**
 * Scheduled records, by time.
 *
 * @param nextPage for the next call; empty if there are no more records
 * @param totalRecords how many records the topic has scheduled or prepared, on all pages
 * @param totalBytes their size
 */
public record ScheduledPage(List<ScheduledRecord> records, String nextPage, long totalRecords, long totalBytes) {}
