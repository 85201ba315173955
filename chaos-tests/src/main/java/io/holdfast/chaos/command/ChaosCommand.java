package io.holdfast.chaos.command;

import io.holdfast.cli.CommandGroup;
import picocli.CommandLine.Command;

/** Fault injection from the command line. */
@Command(
        name = "chaos",
        description = {
            "Starts a cluster of its own, injects faults while clients use it, and checks that no acknowledged record"
                    + " is lost, duplicated or reordered.",
            "",
            "  holdfast chaos list                        lists the scenarios",
            "  holdfast chaos run --scenario kill         runs one, and writes a report",
            "  holdfast chaos run --minutes 1             runs all, with a minute of faults each",
            "",
            "Nodes run in Linux network namespaces if this user can create them, otherwise in containers or as"
                    + " processes. Scenarios that are impossible there are skipped. Nothing else on this machine is"
                    + " changed."
        },
        subcommands = {ChaosRunCommand.class, ChaosListCommand.class})
final class ChaosCommand extends CommandGroup {}
