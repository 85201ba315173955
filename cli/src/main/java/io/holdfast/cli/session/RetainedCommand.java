package io.holdfast.cli.session;

import io.holdfast.cli.CommandGroup;
import io.holdfast.cli.ConnectOptions;
import io.holdfast.cli.Output;
import io.holdfast.cli.OutputForm;
import io.holdfast.cli.RecordText;
import io.holdfast.cli.SubjectArguments;
import io.holdfast.cli.Table;
import io.holdfast.cli.schema.DecodeOption;
import io.holdfast.cli.schema.RecordDecoder;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.RetainedAdmin;
import io.holdfast.client.RetainedMessage;
import io.holdfast.client.RetainedPage;
import io.holdfast.subject.SubjectFilter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The retained messages of MQTT. */
@Command(
        name = "retained",
        addMethodSubcommands = false,
        description = "Lists and deletes retained messages, which new MQTT subscribers get first.")
public final class RetainedCommand extends CommandGroup {
    private static final String AS_SUBJECTS = "MQTT's sensors/+/temp is sensors.*.temp, and sensors/# is sensors.>";
    private static final String FILTER = "A subject or filter: " + AS_SUBJECTS + ". " + SubjectArguments.FILTER_HELP;
    /** More than the characters that a table shows can take. */
    private static final int BRIEF_BYTES = 256;

    @Command(description = "Lists retained messages by subject. JSON has whole values, and headers.")
    int list(
            @Mixin ConnectOptions connect,
            @Parameters(
                            paramLabel = "FILTER",
                            arity = "0..1",
                            defaultValue = ">",
                            converter = SubjectArguments.Filter.class,
                            description = FILTER + " Default: all.")
                    String filter,
            @Mixin Paging paging,
            @Mixin DecodeOption decode) {
        try (HoldfastClient client = connect.connect()) {
            RetainedAdmin retained = client.retained();
            RecordDecoder decoder = decode.decoder(client);
            long printed = paging.print(
                    (token, max) -> {
                        RetainedPage page = paging.form == OutputForm.json
                                ? retained.list(filter, token, max)
                                : retained.list(filter, token, max, BRIEF_BYTES);
                        return new Paging.Page<>(page.messages(), page.nextPage());
                    },
                    one -> json(one, decoder),
                    new Table("SUBJECT", "RETAINED AT", "BYTES", "VALUE"),
                    one -> cells(one, decoder));
            if (printed == 0) {
                noteIfPath(filter);
            }
        }
        return 0;
    }

    private static JsonNode json(RetainedMessage one, RecordDecoder decoder) {
        ObjectNode object = decoder.json(one.message())
                .put("path", one.path())
                .put("retain_time", one.retainTime().toString());
        return one.expireTime() == null
                ? object
                : object.put("expire_time", one.expireTime().toString());
    }

    private static List<Object> cells(RetainedMessage one, RecordDecoder decoder) {
        byte[] value = one.message().value();
        boolean isWhole = one.valueBytes() <= BRIEF_BYTES; // a part can look like a record with fewer fields
        return List.of(
                one.message().subject(),
                one.retainTime().truncatedTo(ChronoUnit.SECONDS),
                one.valueBytes(),
                RecordText.brief(isWhole ? decoder.readable(value, one.message().headers()) : value));
    }

    /** A filter of MQTT is a valid subject too, but matches nothing. */
    private static void noteIfPath(String filter) {
        if (filter.chars().anyMatch(c -> c == '/' || c == '+' || c == '#')) {
            Output.error("write the filter with subjects: " + AS_SUBJECTS);
        }
    }

    @Command(
            description = {
                "Deletes retained messages. Subscribers get no notice, and records in topics stay.",
                "Exit code 1 if no message matches."
            })
    int delete(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "FILTER", converter = SubjectArguments.Filter.class, description = FILTER)
                    String filter,
            @Option(names = "--plan", description = "Only print what would change.") boolean plan,
            @Option(names = "--yes", description = "Confirm a filter that has wildcards.") boolean yes) {
        boolean isConfirmed = yes || SubjectFilter.parse(filter).isExact();
        try (HoldfastClient client = connect.connect()) {
            boolean deletes = isConfirmed && !plan;
            long messages = deletes ? client.retained().delete(filter) : count(client.retained(), filter);
            if (messages == 0) {
                Output.error("no retained message matches " + filter);
                noteIfPath(filter);
                return 1;
            }
            Output.line((deletes ? "deleted " : "would delete ") + messages + " retained messages");
            if (!deletes && !plan) {
                Output.error("add --yes: the filter has wildcards, so nothing was deleted");
                return 1;
            }
        }
        return 0;
    }

    private static long count(RetainedAdmin retained, String filter) {
        long messages = 0;
        String next = "";
        do {
            RetainedPage page = retained.list(filter, next, Paging.PAGE_MAX, 0);
            messages += page.messages().size();
            next = page.nextPage();
        } while (!next.isEmpty());
        return messages;
    }
}
