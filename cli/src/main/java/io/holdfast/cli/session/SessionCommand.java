package io.holdfast.cli.session;

import io.holdfast.cli.CommandGroup;
import io.holdfast.cli.ConnectOptions;
import io.holdfast.cli.Output;
import io.holdfast.cli.OutputForm;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.SessionDescription;
import io.holdfast.client.SessionFilter;
import io.holdfast.client.SessionPage;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The sessions of MQTT clients. */
@Command(
        name = "session",
        addMethodSubcommands = false,
        description = "Lists, describes and deletes the sessions of MQTT clients.")
public final class SessionCommand extends CommandGroup {
    private static final String ID = "The client id.";

    @Command(description = "Lists the sessions by client id. EXPIRY says how long a session outlives its connection.")
    int list(
            @Mixin ConnectOptions connect,
            @Parameters(
                            paramLabel = "PREFIX",
                            arity = "0..1",
                            defaultValue = "",
                            description = "Only client ids that begin like this.")
                    String prefix,
            @Option(
                            names = "--owner",
                            paramLabel = "USER",
                            defaultValue = "",
                            description = "Only the sessions of this user.")
                    String owner,
            @Option(names = "--connected", description = "Only clients that are connected.") boolean connected,
            @Mixin Paging paging) {
        SessionFilter filter = new SessionFilter(prefix, owner, connected);
        String[] totals = {""}; // of the last page
        try (HoldfastClient client = connect.connect()) {
            paging.print(
                    (token, max) -> {
                        SessionPage page = client.sessions().list(filter, token, max);
                        totals[0] = "the cluster has " + page.totalSessions() + " sessions, " + page.totalConnected()
                                + " of them connected";
                        return new Paging.Page<>(page.sessions(), page.nextPage());
                    },
                    SessionText::json,
                    SessionText.table(),
                    SessionText::cells);
        }
        if (paging.form == OutputForm.table) {
            Output.line(totals[0]);
        }
        return 0;
    }

    @Command(
            description = "Shows a session with its will, its subscriptions, and its positions in topics. BEHIND"
                    + " counts all later records, also those that match no subscription.")
    int describe(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "ID", description = ID) String id,
            @Option(
                            names = {"-o", "--output"},
                            defaultValue = "table",
                            description = "table, or json: one object. Default: ${DEFAULT-VALUE}.")
                    OutputForm form) {
        try (HoldfastClient client = connect.connect()) {
            SessionDescription described = client.sessions().describe(id);
            if (form == OutputForm.json) {
                Output.line(SessionText.json(described));
            } else {
                SessionText.print(described);
            }
        }
        return 0;
    }

    @Command(
            description = "Deletes a session with its subscriptions, and ends its connection. Its will is not"
                    + " published. The client can connect again, and then gets a new session.")
    int delete(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "ID", description = ID) String id,
            @Option(names = "--plan", description = "Only print what would change.") boolean plan) {
        try (HoldfastClient client = connect.connect()) {
            if (plan) {
                SessionText.print(client.sessions().describe(id));
                Output.line("would delete the session of " + id);
            } else {
                client.sessions().delete(id);
                Output.line("deleted the session of " + id);
            }
        }
        return 0;
    }
}
