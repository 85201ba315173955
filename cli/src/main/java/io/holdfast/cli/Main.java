package io.holdfast.cli;

import io.holdfast.cli.backup.BackupCommand;
import io.holdfast.cli.bench.BenchCommand;
import io.holdfast.cli.consumer.ConsumerGroupCommand;
import io.holdfast.cli.declare.ApplyCommand;
import io.holdfast.cli.declare.ExportCommand;
import io.holdfast.cli.doctor.DoctorCommand;
import io.holdfast.cli.exchange.DeclaredQueueCommand;
import io.holdfast.cli.exchange.ExchangeCommand;
import io.holdfast.cli.exchange.NamespaceCommand;
import io.holdfast.cli.mirror.MirrorCommand;
import io.holdfast.cli.queue.DlqCommand;
import io.holdfast.cli.queue.ExplainCommand;
import io.holdfast.cli.queue.QueueCommand;
import io.holdfast.cli.queue.SnapshotCommand;
import io.holdfast.cli.quickstart.QuickstartCommand;
import io.holdfast.cli.schema.SchemaCommand;
import io.holdfast.cli.security.CertificateCommand;
import io.holdfast.cli.security.PermissionCommand;
import io.holdfast.cli.security.UserCommand;
import io.holdfast.cli.session.ConnectionCommand;
import io.holdfast.cli.session.RetainedCommand;
import io.holdfast.cli.session.SessionCommand;
import io.holdfast.cli.tier.TierCommand;
import io.holdfast.cli.transaction.TransactionCommand;
import io.holdfast.node.NettyMachineId;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.ServiceLoader;
import java.util.logging.Level;
import java.util.logging.Logger;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Entry point. Exit codes: 0 success, 1 failure, 2 wrong usage, 3 wrong configuration. */
@Command(
        name = "holdfast",
        versionProvider = Version.class,
        description = {
            "A message log that stores every acknowledged record on the disks of a majority of replicas.",
            "",
            "Start here:",
            "  holdfast quickstart          kill a leader of three nodes, and lose nothing",
            "  holdfast dev                 run one node; then, in another terminal:",
            "  holdfast topic create notes",
            "  echo hello | holdfast produce notes",
            "  holdfast consume notes",
            ""
        },
        footer = {"", "Help for a command: holdfast COMMAND --help"})
public final class Main extends CommandGroup {
    /** gRPC logs each failed attempt to connect with a stack trace. The call then fails with the same reason, which commands print once. */
    private static final Logger GRPC = Logger.getLogger("io.grpc");

    /** Java puts this character in place of bytes that it cannot decode. */
    private static final char UNDECODABLE = 0xfffd;

    public static final int EXIT_FAILED = 1;
    static final int EXIT_USAGE = 2;
    static final int EXIT_CONFIG = 3;

    private static final List<Class<?>> COMMANDS = List.of(
            QuickstartCommand.class,
            DevCommand.class,
            UpCommand.class,
            DownCommand.class,
            ServerCommand.class,
            TopicCommand.class,
            ProduceCommand.class,
            ConsumeCommand.class,
            SchemaCommand.class,
            PublishCommand.class,
            SubscribeCommand.class,
            RequestCommand.class,
            ReplyCommand.class,
            QueueCommand.class,
            DlqCommand.class,
            SnapshotCommand.class,
            ExplainCommand.class,
            ConsumerGroupCommand.class,
            StreamCommand.class,
            ScheduleCommand.class,
            TransactionCommand.class,
            ExchangeCommand.class,
            DeclaredQueueCommand.class,
            NamespaceCommand.class,
            ConnectionCommand.class,
            SessionCommand.class,
            RetainedCommand.class,
            ApplyCommand.class,
            ExportCommand.class,
            BackupCommand.class,
            MirrorCommand.class,
            ClusterCommand.class,
            NodeCommand.class,
            ContextCommand.class,
            CertificateCommand.class,
            UserCommand.class,
            PermissionCommand.class,
            ScrubCommand.class,
            TierCommand.class,
            DoctorCommand.class,
            BenchCommand.class);

    public static void main(String[] args) {
        // Libraries also format numbers in names and settings. These must not depend on the user's locale.
        Locale.setDefault(Locale.ROOT);
        GRPC.setLevel(Level.SEVERE);
        NettyMachineId.setUnlessGiven();
        Output.useDescriptor();
        System.exit(execute(args));
    }

    /** Runs a command line and returns the exit code. */
    public static int execute(String... args) {
        for (int i = 0; i < args.length; i++) {
            if (args[i].indexOf(UNDECODABLE) >= 0) {
                Output.error("holdfast: set your terminal or script to UTF-8: argument " + (i + 1)
                        + " has another encoding");
                return EXIT_USAGE;
            }
        }
        StringWriter help = new StringWriter();
        CommandLine commands = commandLine(args).setOut(new PrintWriter(help, true));
        // Only in place of the command does @FILE name a file of arguments. Keys, names and offsets can start with @
        // too.
        boolean hasFile = args.length > 0 && args[0].startsWith("@");
        String[] escaped = args.clone();
        for (int i = 1; hasFile && i < args.length; i++) {
            escaped[i] = args[i].replaceFirst("^@(?=.)", "@@");
        }
        int code = commands.setExpandAtFiles(hasFile).execute(escaped);
        try {
            Output.text(help.toString());
            return code;
        } catch (OutputException e) {
            return Failures.explain(e, commands.getCommandName());
        }
    }

    /**
     * Creates only the command and subcommand that the arguments name, or all if there is no such command. To create all takes longer than
     * many commands run, and would delay the start of a node.
     */
    public static CommandLine commandLine(String... args) {
        CommandLine commands = new CommandLine(new Main());
        for (Class<?> type : commands(args.length == 0 ? "" : args[0])) {
            CommandLine command = new CommandLine(type);
            if (!type.getAnnotation(Command.class).addMethodSubcommands()) {
                subcommands(type, args.length < 2 ? "" : args[1])
                        .forEach(method -> command.addSubcommand(new CommandLine(method)));
            }
            commands.addSubcommand(command);
        }
        commands.setExpandAtFiles(false)
                .setParameterExceptionHandler((wrong, arguments) -> Failures.refuse(wrong))
                .setExecutionExceptionHandler((failure, command, parsed) -> Failures.explain(failure, command));
        addHelpOptions(commands);
        Arguments.register(commands);
        return commands;
    }

    /** Picocli's own mixin cannot be added afterwards: a command method would get the wrong arguments. */
    private static void addHelpOptions(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        if (!spec.helpCommand()) {
            spec.addOption(OptionSpec.builder("-h", "--help")
                    .usageHelp(true)
                    .description("Show this help message and exit.")
                    .build());
            spec.addOption(OptionSpec.builder("-V", "--version")
                    .versionHelp(true)
                    .description("Print version information and exit.")
                    .build());
        }
        command.getSubcommands().values().forEach(Main::addHelpOptions);
    }

    private static List<Class<?>> commands(String name) {
        // First, because the search for other commands opens all jars.
        for (Class<?> command : COMMANDS) {
            if (command.getAnnotation(Command.class).name().equals(name)) {
                return List.of(command);
            }
        }
        List<Class<?>> all = new ArrayList<>(COMMANDS);
        for (CommandSource more : ServiceLoader.load(CommandSource.class)) {
            all.addAll(more.commands());
        }
        all.add(HelpCommand.class);
        return all;
    }

    /** The subcommands that are methods of the command's class. */
    private static List<Method> subcommands(Class<?> command, String name) {
        List<Method> all = CommandLine.getCommandMethods(command, null);
        List<Method> named = all.stream()
                .filter(method -> method.getName().equals(name)
                        || method.getAnnotation(Command.class).name().equals(name))
                .toList();
        return named.isEmpty() ? all : named;
    }
}
