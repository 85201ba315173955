package io.holdfast.cli.transaction;

import io.holdfast.cli.Arguments;
import io.holdfast.cli.CommandGroup;
import io.holdfast.cli.ConnectOptions;
import io.holdfast.cli.Output;
import io.holdfast.cli.OutputForm;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.TransactionAdmin;
import io.holdfast.client.TransactionDescription;
import io.holdfast.client.TransactionStatus;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Transactional ids and their transactions. */
@Command(name = "transaction", addMethodSubcommands = false, description = "Lists, describes and aborts transactions.")
public final class TransactionCommand extends CommandGroup {
    private static final String ID = "The transactional id.";

    /** How to print. */
    static final class OutputOption {
        @Option(
                names = {"-o", "--output"},
                defaultValue = "table",
                description = "table, or json: one object per transactional id and line. Default: ${DEFAULT-VALUE}.")
        OutputForm form = OutputForm.table;
    }

    @Command(
            description = "Lists the transactional ids. NUMBER, AGE and PARTICIPANTS describe the active transaction of"
                    + " an id. LAST says how the one before has ended.")
    int list(
            @Mixin ConnectOptions connect,
            @Option(
                            names = "--active",
                            description = "Only ids with a transaction that is open, committing or aborting.")
                    boolean active,
            @Mixin OutputOption output) {
        try (HoldfastClient client = connect.connect()) {
            TransactionAdmin admin = client.transactions();
            List<TransactionStatus> all = active ? admin.listActive() : admin.list();
            if (output.form == OutputForm.json) {
                Output.lines(all.stream()
                        .map(one -> TransactionText.json(one).toString())
                        .toList());
            } else {
                TransactionText.table(all).print();
            }
        }
        return 0;
    }

    @Command(
            description = "Shows a transactional id, and the partitions and consumer groups of its active transaction.")
    int describe(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "ID", description = ID) String id,
            @Mixin OutputOption output) {
        try (HoldfastClient client = connect.connect()) {
            TransactionDescription described = client.transactions().describe(id);
            if (output.form == OutputForm.json) {
                Output.line(TransactionText.json(described));
            } else {
                Output.lines(TransactionText.lines(described));
            }
        }
        return 0;
    }

    @Command(
            description = {
                "Aborts the open transaction of an id, as its timeout would. Its records are removed, and readers"
                        + " continue. Its producer gets TRANSACTION_EXPIRED, and can begin the next one.",
                "Exit code 1 if no such transaction is open."
            })
    int abort(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "ID", description = ID) String id,
            @Option(
                            names = "--number",
                            paramLabel = "NUMBER",
                            converter = Arguments.FromOneLong.class,
                            description = "Only the transaction with this number, which transaction list prints."
                                    + " Default: the one that is open.")
                    long number,
            @Option(names = "--plan", description = "Only print what would change.") boolean plan) {
        try (HoldfastClient client = connect.connect()) {
            TransactionAdmin admin = client.transactions();
            if (plan ? printPlan(admin.describe(id), number) : admin.abort(id, number)) {
                if (!plan) {
                    Output.line("aborted the transaction of " + id);
                }
                return 0;
            }
            Output.error(spec.qualifiedName() + " abort: see holdfast transaction list: "
                    + (number == 0
                            ? "no transaction of '" + id + "' is open"
                            : "transaction " + number + " of '" + id + "' is not open"));
            return 1;
        }
    }

    /** Returns false if the transaction is not open. */
    private static boolean printPlan(TransactionDescription described, long number) {
        TransactionStatus status = described.status();
        if (status.state() != TransactionStatus.State.OPEN || (number != 0 && number != status.number())) {
            return false;
        }
        Output.line("would abort transaction " + status.number() + " of " + status.id());
        Output.lines(TransactionText.participants(described));
        return true;
    }
}
