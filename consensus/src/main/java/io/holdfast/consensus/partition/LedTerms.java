package io.holdfast.consensus.partition;

/** The latest run of terms in which no other replica has led. In memory only. Any thread. */
final class LedTerms {
    private long first;
    private long last;
    private boolean hasRun;

    /** Notes that the replica leads in this term. Returns the first term of the run. */
    synchronized long leads(long term) {
        if (hasRun && term == last + 1) {
            last = term;
        }
        return runUntil(term);
    }

    /** The same for a replica that is hibernated in this term. If the term is new, nothing tells who has led it. */
    synchronized long hibernates(long term) {
        return runUntil(term);
    }

    synchronized void follows() {
        hasRun = false;
    }

    private long runUntil(long term) {
        if (!hasRun || term != last) {
            first = term;
            last = term;
            hasRun = true;
        }
        return first;
    }
}
