package io.holdfast.cli.reference;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.ConnectOptions;
import io.holdfast.cli.Main;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The help of each command, from picocli's model. The options for the connection are listed once. */
final class CommandsReference {
    private CommandsReference() {}

    static Markdown generate() {
        List<CommandSpec> commands = subcommands(Main.commandLine().getCommandSpec());
        Markdown page = new Markdown()
                .paragraph(commands.stream()
                        .map(command -> "[%1$s](#holdfast-%1$s)".formatted(command.name()))
                        .collect(Collectors.joining(", ")));
        arguments(
                page.paragraph("## Connection options"),
                CommandSpec.forAnnotatedObject(new ConnectOptions()).args());
        commands.forEach(command -> describe(page, command, "## "));
        return page;
    }

    /** Sorted, because reflection returns methods in any order. */
    private static List<CommandSpec> subcommands(CommandSpec command) {
        return command.subcommands().entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(entry -> entry.getValue().getCommandSpec())
                .distinct()
                .filter(one -> !one.usageMessage().hidden() && !one.helpCommand())
                .toList();
    }

    private static void describe(Markdown page, CommandSpec command, String heading) {
        assertThat(command.usageMessage().description())
                .as("the description of %s", command.qualifiedName())
                .isNotEmpty();
        page.paragraph(heading + command.qualifiedName());
        text(page, command.usageMessage().description());
        List<ArgSpec> connection = command.mixins().values().stream()
                .filter(mixin -> mixin.userObject() instanceof ConnectOptions)
                .flatMap(mixin -> mixin.args().stream())
                .toList();
        List<ArgSpec> own = new ArrayList<>(command.positionalParameters());
        command.options().stream()
                .filter(option -> !option.usageHelp() && !option.versionHelp())
                .forEach(own::add);
        own.removeIf(argument -> argument.hidden() || connection.contains(argument));
        if (!own.isEmpty()) {
            arguments(page, own);
        }
        text(page, command.usageMessage().footer());
        subcommands(command).forEach(subcommand -> describe(page, subcommand, "### "));
    }

    /** Indented lines are examples. */
    private static void text(Markdown page, String[] lines) {
        for (String block : String.join("\n", lines).formatted().split("\n\n|(?m)(?<=^\\S.{0,999})\n(?= )|\n(?=\\S)")) {
            if (!block.isBlank()) {
                page.paragraph(
                        block.startsWith(" ") ? "```\n" + block.stripIndent() + "\n```" : Markdown.escape(block));
            }
        }
    }

    private static void arguments(Markdown page, List<ArgSpec> arguments) {
        page.table("argument", "meaning");
        for (ArgSpec argument : arguments) {
            String description = String.join(" ", argument.description());
            page.row(
                    Markdown.code(syntax(argument))
                            + (argument.required() && argument.group() == null ? " (required)" : ""),
                    Markdown.escape(description));
        }
    }

    private static String syntax(ArgSpec argument) {
        if (argument instanceof OptionSpec option) {
            return String.join(", ", option.names()) + (option.arity().max() == 0 ? "" : " " + option.paramLabel());
        }
        return argument.paramLabel() + (argument.isMultiValue() ? "..." : "");
    }
}
