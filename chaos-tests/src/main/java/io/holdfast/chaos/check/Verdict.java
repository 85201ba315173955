package io.holdfast.chaos.check;

import java.util.List;
import java.util.Map;

/**
 * The result of a checker.
 *
 * @param ok operations that succeeded
 * @param doubtful operations with an unknown result
 * @param failed operations that had no effect
 * @param anomalies number of anomalies of each kind; empty if there are none
 * @param examples of the anomalies, a sentence each, at most {@link Findings#EXAMPLES} of a kind
 * @param table lines of figures, for a font of fixed width; empty for most checkers
 */
public record Verdict(
        String checker,
        long ok,
        long doubtful,
        long failed,
        Map<String, Integer> anomalies,
        List<String> examples,
        List<String> table) {
    public boolean isValid() {
        return anomalies.isEmpty();
    }
}
