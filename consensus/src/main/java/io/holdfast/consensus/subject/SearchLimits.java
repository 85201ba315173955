package io.holdfast.consensus.subject;

/**
 * Bounds the work of one call, and decides between the index and a scan. Work is counted in bytes; see {@link BoundedReads}.
 *
 * @param readWork for the records of a read, or of a page of last values
 * @param lastValuesScanWork for the records that are not indexed, for each page of last values
 * @param steps look-ups in the index, to find the matching subjects
 * @param subjects a read scans if more subjects match
 * @param offsets that one search collects
 * @param recordsPerStep how many records a scan passes in the time of one look-up
 */
record SearchLimits(long readWork, long lastValuesScanWork, int steps, int subjects, int offsets, int recordsPerStep) {
    static final SearchLimits DEFAULT = new SearchLimits(32 << 20, 256 << 20, 50_000, 10_000, 32_768, 4);
}
