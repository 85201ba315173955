package io.holdfast.consensus.relay;

import io.holdfast.internal.v1.RelayRow;
import io.holdfast.internal.v1.RelayTerms;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Records that wait for bound queues on the same terms: from an offset to before another one. */
public record RelayRange(long from, long until, RelayTerms terms) {
    public static List<RelayRange> of(RelayRow row) {
        List<RelayRange> ranges = new ArrayList<>();
        RelayTerms terms = RelayTerms.getDefaultInstance();
        for (int i = 0; i + 1 < row.getBoundsCount(); i += 2) {
            terms = row.getTermsOrDefault(row.getBounds(i), terms);
            ranges.add(new RelayRange(row.getBounds(i), row.getBounds(i + 1), terms));
        }
        return ranges;
    }

    /** Sets no field of feature level 4 for ranges without terms. */
    static RelayRow.Builder toRow(Collection<RelayRange> ranges) {
        RelayRow.Builder row = RelayRow.newBuilder();
        RelayTerms terms = RelayTerms.getDefaultInstance();
        for (RelayRange range : ranges) {
            row.addBounds(range.from).addBounds(range.until);
            if (!range.terms.equals(terms)) {
                terms = range.terms;
                row.putTerms(range.from, terms);
            }
        }
        return row;
    }

    /** The result is empty if the two do not overlap. */
    RelayRange within(long first, long end) {
        return new RelayRange(Math.max(from, first), Math.min(until, end), terms);
    }
}
