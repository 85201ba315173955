package io.holdfast.consensus.subject;

/**
 * Bounds the work of one call. Work is counted in bytes; see {@link BoundedReads}.
 *
 * @param readWork for the records of a read, or of a page of last values
 * @param lastValuesScanWork for the records that are not indexed, for each page of last values
 */
record SearchLimits(long readWork, long lastValuesScanWork) {
    static final SearchLimits DEFAULT = new SearchLimits(32 << 20, 256 << 20);
}
