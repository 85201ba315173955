package io.holdfast.chaos.command;

import io.holdfast.chaos.check.Checkers;
import io.holdfast.chaos.check.Verdict;
import io.holdfast.cli.Output;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Checks histories, also those of other systems. */
@Command(
        name = "verify",
        description = {
            "Checks histories: the requests of clients and the responses that they got. Finds lost, duplicated and"
                    + " reordered records, and stale reads.",
            "docs/chaos.md describes the format. It can hold histories of other systems, too.",
            "Exit code 1 if a history breaks a guarantee."
        })
final class VerifyCommand implements Callable<Integer> {
    @Parameters(paramLabel = "HISTORY", arity = "1..*", description = "Files to check.")
    List<Path> histories = List.of();

    @Override
    public Integer call() throws IOException {
        boolean allValid = true;
        for (Path history : histories) {
            for (Verdict verdict : Checkers.check(history)) {
                allValid &= verdict.isValid();
                print(history, verdict);
            }
        }
        return allValid ? 0 : 1;
    }

    private static void print(Path history, Verdict verdict) {
        Output.line(String.format(
                Locale.ROOT,
                "%s: %s, %d ok, %d failed, %d unknown: %s",
                history,
                verdict.checker(),
                verdict.ok(),
                verdict.failed(),
                verdict.doubtful(),
                verdict.isValid() ? "no violation" : new TreeMap<>(verdict.anomalies())));
        verdict.examples().forEach(example -> Output.line("  " + example));
        verdict.table().forEach(line -> Output.line("  " + line));
    }
}
