package io.holdfast.cli.security;

import io.holdfast.cli.CommandGroup;
import io.holdfast.cli.Output;
import io.holdfast.cli.TimeSpans;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Certificates. */
@Command(name = "certificate", addMethodSubcommands = false, description = "Creates the certificates of a cluster.")
public final class CertificateCommand extends CommandGroup {
    @Command(
            description = {
                "Creates certificates for nodes and clients, and the authority that signs them.",
                "",
                "Each node and client gets a folder with all its files. The first time, there is also one for the user"
                        + " admin, who can do everything. Keep the main folder in a safe place: anybody who has its"
                        + " ca.key can create certificates.",
                "",
                "  holdfast certificate create --out certs node-1.example node-2.example",
                "  holdfast certificate create --out certs --user billing",
                "",
                "To replace certificates before they expire, run the same command with --renew, and copy the files to their"
                        + " places. Nodes and clients notice them within seconds."
            })
    int create(
            @Option(names = "--out", paramLabel = "DIR", required = true, description = "Folder of the certificates.")
                    Path out,
            @Parameters(
                            paramLabel = "HOST",
                            arity = "0..*",
                            description = "Names or addresses of nodes, as in their setting node.host.")
                    @Nullable
                    List<String> hosts,
            @Option(
                            names = "--alias",
                            paramLabel = "HOST",
                            description =
                                    "Another name or address of the nodes, such as that of a load balancer; may be"
                                            + " repeated.")
                    @Nullable
                    List<String> aliases,
            @Option(names = "--user", description = "Users whose clients get a certificate; may be repeated.") @Nullable
                    List<String> users,
            @Option(
                            names = "--valid-for",
                            converter = TimeSpans.class,
                            paramLabel = "TIME",
                            defaultValue = "730d",
                            description = "How long the certificates are valid. Default: ${DEFAULT-VALUE}.")
                    Duration life,
            @Option(names = "--renew", description = "Replace certificates that exist.") boolean renew)
            throws IOException {
        CertificateAuthority authority = CertificateAuthority.open(out);
        for (String host : hosts == null ? List.<String>of() : hosts) {
            if (renew || !authority.has(host)) {
                Output.line("node " + host + ": "
                        + authority.createNode(host, aliases == null ? List.of() : aliases, life));
            } else {
                Output.line("node " + host + " has its certificate already: " + out.resolve(host));
            }
        }
        List<String> clients = users != null ? users : List.of("admin");
        for (String user : clients) {
            if (renew || !authority.has(user)) {
                Output.line("user " + user + ": " + authority.createClient(user, life));
            } else if (users != null) {
                Output.line("user " + user + " has its certificate already: " + out.resolve(user));
            }
        }
        return 0;
    }
}
