package io.holdfast.cli;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A command that only has subcommands. Without a subcommand, it prints its help. */
public abstract class CommandGroup implements Runnable {
    @Spec
    protected CommandSpec spec = CommandSpec.create();

    @Override
    public final void run() {
        Output.text(spec.commandLine().getUsageMessage());
    }
}
