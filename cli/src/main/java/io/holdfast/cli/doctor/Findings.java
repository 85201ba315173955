package io.holdfast.cli.doctor;

import io.holdfast.cli.Output;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/** What was examined, and what was found. */
final class Findings {
    private static final int NAMES_MAX = 5;

    enum Severity {
        /** Something does not work, or records are at risk. */
        PROBLEM,
        /** It works now, but may fail later or could work better. */
        WARNING
    }

    /** @param advice what to do about it */
    record Finding(Severity severity, String what, String advice) {}

    private final List<Finding> findings = new ArrayList<>();
    private final List<String> fine = new ArrayList<>();

    void problem(String what, String advice) {
        findings.add(new Finding(Severity.PROBLEM, what, advice));
    }

    void warning(String what, String advice) {
        findings.add(new Finding(Severity.WARNING, what, advice));
    }

    /** Something was examined and is in order. */
    void fine(String what) {
        fine.add(what);
    }

    /** The first few, and how many more there are. */
    static String names(List<String> all) {
        String some = all.stream().limit(NAMES_MAX).collect(Collectors.joining(", "));
        return all.size() > NAMES_MAX ? some + " and " + (all.size() - NAMES_MAX) + " more" : some;
    }

    List<Finding> all() {
        return List.copyOf(findings);
    }

    boolean hasProblem() {
        return findings.stream().anyMatch(finding -> finding.severity == Severity.PROBLEM);
    }

    /** The worst first. */
    void print() {
        findings.sort(Comparator.comparing(Finding::severity));
        for (Finding finding : findings) {
            Output.line((finding.severity == Severity.PROBLEM ? "PROBLEM  " : "warning  ") + finding.what);
            Output.line("         " + finding.advice);
        }
        fine.forEach(what -> Output.line("ok       " + what));
    }
}
