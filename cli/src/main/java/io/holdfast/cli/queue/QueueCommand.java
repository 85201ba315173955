package io.holdfast.cli.queue;

import io.holdfast.cli.ConnectOptions;
import io.holdfast.cli.Output;
import io.holdfast.cli.OutputException;
import io.holdfast.cli.TimeSpans;
import io.holdfast.cli.schema.DecodeOption;
import io.holdfast.cli.schema.RecordDecoder;
import io.holdfast.client.DecisionResult;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.LeaseToken;
import io.holdfast.client.ParkedDecision;
import io.holdfast.client.QueueLeases;
import io.holdfast.client.RecordPlace;
import io.holdfast.client.SettleResult;
import io.holdfast.client.Settlement;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Queue groups: their settings and state, and their records one by one. */
@Command(
        name = "queue",
        subcommands = {PeekCommand.class, PurgeCommand.class},
        addMethodSubcommands = false,
        description = {
            "Creates, shows and changes queue groups, and leases and settles their records.",
            "Each record of a topic goes to one member of a queue group."
        })
public final class QueueCommand extends QueueGroupCommand {
    private static final Pattern PLACE = Pattern.compile("(\\d{1,9})@(\\d{1,18})");
    private static final String LEASE_FORM = "The \"lease\" that poll printed.";

    enum Decision {
        accept,
        retry,
        reject
    }

    @Command(
            description = {
                "Leases records and prints each as a JSON object. Its \"lease\" is the argument of ack and nack.",
                "A record that is not settled is delivered again when its lease expires. Exit code 1 if there was no"
                        + " record."
            })
    int poll(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "TOPIC") String topic,
            @Parameters(paramLabel = "GROUP") String group,
            @Option(
                            names = {"-n", "--count"},
                            defaultValue = "1",
                            description = "Lease at most this many records. Default: ${DEFAULT-VALUE}.")
                    int count,
            @Option(
                            names = {"-w", "--wait"},
                            defaultValue = "1s",
                            converter = TimeSpans.class,
                            paramLabel = "TIME",
                            description = "How long to wait for the first record. Default: ${DEFAULT-VALUE}.")
                    Duration wait,
            @Option(
                            names = "--lease",
                            converter = TimeSpans.class,
                            paramLabel = "TIME",
                            description = "How long to lease the records. Default: the lease of the group.")
                    @Nullable
                    Duration lease,
            @Option(
                            names = "--member",
                            defaultValue = "cli",
                            description = "Name of the member that leases the records. Default: ${DEFAULT-VALUE}.")
                    String member,
            @Mixin DecodeOption decode)
            throws IOException {
        try (HoldfastClient client = connect.connect()) {
            QueueLeases queue = client.queueLeases(topic, group, member);
            List<QueueLeases.Leased> leased = queue.poll(count, wait, lease);
            RecordDecoder decoder = decode.decoder(client);
            ObjectMapper json = new ObjectMapper();
            List<String> lines = new ArrayList<>();
            for (QueueLeases.Leased one : leased) {
                ObjectNode object = decoder.json(one.record());
                object.put("lease", one.lease().toString());
                object.put("delivery", one.deliveryCount());
                object.put("failures", one.failureCount());
                lines.add(json.writeValueAsString(object));
            }
            try {
                Output.lines(lines);
            } catch (OutputException e) { // nobody can settle the leases
                queue.settle(leased.stream()
                        .map(one -> new Settlement(one.lease(), Settlement.Outcome.RELEASE, null, ""))
                        .toList());
                throw e;
            }
            return leased.isEmpty() ? 1 : 0;
        }
    }

    @Command(description = "Accepts leased records. They are settled and not delivered again.")
    int ack(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "TOPIC") String topic,
            @Parameters(paramLabel = "GROUP") String group,
            @Parameters(
                            paramLabel = "LEASE",
                            arity = "1..*",
                            description = LEASE_FORM + " Or name each record as PARTITION@OFFSET.")
                    List<String> leases,
            @Option(
                            names = "--cumulative",
                            description = "With PARTITION@OFFSET: also accept all earlier records that were delivered.")
                    boolean isCumulative) {
        if (isCumulative || PLACE.matcher(leases.get(0)).matches()) {
            List<RecordPlace> places = places(leases);
            try (HoldfastClient client = connect.connect()) {
                return report(leases, client.queueLeases(topic, group, "cli").accept(places, isCumulative));
            }
        }
        return settle(connect, topic, group, leases, Settlement.Outcome.ACCEPT, null, "");
    }

    @Command(description = "Returns leased records. The group retries them, unless --release or --reject is given.")
    int nack(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "TOPIC") String topic,
            @Parameters(paramLabel = "GROUP") String group,
            @Parameters(paramLabel = "LEASE", arity = "1..*", description = LEASE_FORM) List<String> leases,
            @Option(names = "--release", description = "Count no failure: the records were not processed.")
                    boolean release,
            @Option(names = "--reject", description = "Do not retry: the records go to the dead-letter topic now.")
                    boolean reject,
            @Option(
                            names = "--delay",
                            converter = TimeSpans.class,
                            paramLabel = "TIME",
                            description = "Delay before the retry. Default: the retry delay of the group.")
                    @Nullable
                    Duration delay,
            @Option(
                            names = "--reason",
                            defaultValue = "",
                            description = "Why the records failed. Operators see it in peek and dlq.")
                    String reason) {
        Settlement.Outcome outcome =
                release ? Settlement.Outcome.RELEASE : reject ? Settlement.Outcome.REJECT : Settlement.Outcome.RETRY;
        return settle(connect, topic, group, leases, outcome, delay, reason);
    }

    @Command(
            description = {
                "Decides what happens to parked records. The group then delivers the next records of their keys.",
                "Exit code 1 if a record is not parked."
            })
    int decide(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "TOPIC") String topic,
            @Parameters(paramLabel = "GROUP") String group,
            @Option(
                            names = "--as",
                            required = true,
                            description =
                                    "accept: settle it. retry: deliver it again, with no failures counted. reject:"
                                            + " move it to the dead-letter topic.")
                    Decision decision,
            @Parameters(paramLabel = "RECORD", arity = "1..*", description = "PARTITION@OFFSET, as peek prints it.")
                    List<String> records) {
        List<RecordPlace> places = places(records);
        int missed = 0;
        try (HoldfastClient client = connect.connect()) {
            ParkedDecision asked = ParkedDecision.valueOf(decision.name().toUpperCase(Locale.ROOT));
            List<DecisionResult> results = client.queueGroups().decide(topic, group, places, asked);
            for (int i = 0; i < records.size(); i++) {
                HoldfastException error = results.get(i).error();
                if (error != null) {
                    missed++;
                    Output.error(records.get(i) + ": " + error.getMessage());
                }
            }
        }
        return missed == 0 ? 0 : 1;
    }

    private List<RecordPlace> places(List<String> records) {
        List<RecordPlace> places = new ArrayList<>();
        for (String record : records) {
            Matcher parts = PLACE.matcher(record);
            if (!parts.matches()) {
                throw new ParameterException(spec.commandLine(), "'" + record + "' is not PARTITION@OFFSET");
            }
            places.add(new RecordPlace(Integer.parseInt(parts.group(1)), Long.parseLong(parts.group(2))));
        }
        return places;
    }

    private int settle(
            ConnectOptions connect,
            String topic,
            String group,
            List<String> leases,
            Settlement.Outcome outcome,
            @Nullable Duration delay,
            String reason) {
        List<Settlement> settlements = leases.stream()
                .map(lease -> settlement(lease, outcome, delay, reason))
                .toList();
        try (HoldfastClient client = connect.connect()) {
            return report(leases, client.queueLeases(topic, group, "cli").settle(settlements));
        }
    }

    private static int report(List<String> records, List<SettleResult> results) {
        int failed = 0;
        for (int i = 0; i < results.size(); i++) {
            HoldfastException error = results.get(i).error();
            if (error != null) {
                failed++;
                Output.error(records.get(i) + ": " + error.getMessage());
            }
        }
        return failed == 0 ? 0 : 1;
    }

    private Settlement settlement(String lease, Settlement.Outcome outcome, @Nullable Duration delay, String reason) {
        try {
            return new Settlement(LeaseToken.parse(lease), outcome, delay, reason);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), "'" + lease + "' is not a lease that poll printed", e);
        }
    }
}
