package io.holdfast.cli;

import io.holdfast.cli.Contexts.Context;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Names for clusters. */
@Command(
        name = "context",
        addMethodSubcommands = false,
        description = {
            "Stores the address and certificates of a cluster under a name, so that commands need no --address or"
                    + " --certificates.",
            "",
            "  holdfast context add prod -a node-1.example:7400 --certificates certs/admin",
            "  holdfast topic list                         # of the current context",
            "  holdfast topic list --context staging"
        })
final class ContextCommand extends CommandGroup {
    @Command(description = "Adds or replaces a context. The first context becomes the current one.")
    int add(
            @Parameters(paramLabel = "NAME", description = "Name of the context.") String name,
            @Option(
                            names = {"-a", "--address"},
                            paramLabel = "HOST:PORT",
                            required = true,
                            description = "Addresses of one or more nodes, separated by commas.")
                    String address,
            @Option(
                            names = "--certificates",
                            paramLabel = "DIR",
                            description = "Folder with certificates, for a secured cluster.")
                    @Nullable
                    Path certificates,
            @Option(
                            names = "--user",
                            defaultValue = "",
                            description = "Connect as this user, with the password in $HOLDFAST_PASSWORD.")
                    String user)
            throws IOException {
        Contexts contexts = Contexts.load();
        String folder =
                certificates == null ? "" : certificates.toAbsolutePath().toString();
        contexts.put(name, new Context(address, folder, user));
        contexts.save();
        print(contexts);
        return 0;
    }

    @Command(description = "Selects the context that commands use by default.")
    int use(@Parameters(paramLabel = "NAME") String name) throws IOException {
        Contexts contexts = Contexts.load();
        contexts.use(name);
        contexts.save();
        print(contexts);
        return 0;
    }

    @Command(description = "Lists all contexts. * marks the current one.")
    int list() throws IOException {
        print(Contexts.load());
        return 0;
    }

    @Command(description = "Removes a context. This does not change the cluster.")
    int remove(@Parameters(paramLabel = "NAME") String name) throws IOException {
        Contexts contexts = Contexts.load();
        contexts.remove(name);
        contexts.save();
        print(contexts);
        return 0;
    }

    private static void print(Contexts contexts) {
        Table table = new Table("CONTEXT", "ADDRESS", "CERTIFICATES", "USER");
        contexts.all()
                .forEach((name, context) -> table.row(
                        name + (name.equals(contexts.current()) ? " *" : ""),
                        context.address(),
                        context.certificates().isEmpty() ? "-" : context.certificates(),
                        context.user().isEmpty() ? "-" : context.user()));
        table.print();
    }
}
