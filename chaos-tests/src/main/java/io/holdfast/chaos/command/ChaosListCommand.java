package io.holdfast.chaos.command;

import io.holdfast.chaos.environment.Ability;
import io.holdfast.chaos.scenario.Scenario;
import io.holdfast.chaos.scenario.Scenarios;
import io.holdfast.cli.Output;
import java.util.Locale;
import java.util.TreeSet;
import picocli.CommandLine.Command;

/** Lists the scenarios. */
@Command(name = "list", description = "Lists the scenarios, and which faults each needs.")
final class ChaosListCommand implements Runnable {
    @Override
    public void run() {
        for (Scenario scenario : Scenarios.all()) {
            Output.line(String.format(Locale.ROOT, "%-20s %s", scenario.name(), scenario.about()));
            Output.line(String.format(
                    Locale.ROOT,
                    "%-20s needs: %s",
                    "",
                    scenario.needs().isEmpty()
                            ? "nothing"
                            : String.join(
                                    ", ",
                                    new TreeSet<>(scenario.needs())
                                            .stream().map(Ability::words).toList())));
        }
    }
}
