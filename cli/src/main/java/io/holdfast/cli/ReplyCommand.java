package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.ReceivedMessage;
import io.holdfast.client.Responder;
import io.holdfast.client.Subjects;
import io.holdfast.client.SubscriptionSettings;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Answers requests. */
@Command(
        name = "reply",
        description = {
            "Answers and prints the requests whose subject matches a filter, until you press Ctrl-C.",
            "",
            "Start several to share the work: each request goes to one of them."
        })
final class ReplyCommand implements Callable<Integer> {
    @Mixin
    ConnectOptions connect = new ConnectOptions();

    @Parameters(
            index = "0",
            paramLabel = "FILTER",
            converter = SubjectArguments.Filter.class,
            description = "A subject or a filter. " + SubjectArguments.FILTER_HELP)
    String filter = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "TEXT",
            description = "The reply. Default: the value of the request.")
    @Nullable
    String text;

    @Option(
            names = {"-g", "--group"},
            paramLabel = "GROUP",
            defaultValue = Responder.DEFAULT_GROUP,
            description = "The live group whose members share the requests. Default: ${DEFAULT-VALUE}.")
    String group = Responder.DEFAULT_GROUP;

    @Option(
            names = {"-n", "--count"},
            description = "Stop after this many requests.")
    long count = Long.MAX_VALUE;

    @Mixin
    MessagePrinter out = new MessagePrinter();

    private volatile boolean hasFailed;

    @Override
    public Integer call() {
        SubscriptionSettings settings =
                SubscriptionSettings.builder(filter).group(group).build();
        try (UntilInterrupted interrupt = new UntilInterrupted();
                HoldfastClient client = connect.connect()) {
            new MessageLoop(out, interrupt).run(client, settings, count, request -> answer(request, client.subjects()));
            client.subjects().flush();
        }
        return hasFailed ? Main.EXIT_FAILED : 0;
    }

    /** Returns whether the message is a request. */
    private boolean answer(ReceivedMessage request, Subjects subjects) {
        if (request.replyTo() == null) {
            Output.error("ignored a message to " + request.subject() + ": it expects no reply");
            return false;
        }
        subjects.reply(request, text == null ? request.value() : text.getBytes(UTF_8))
                .whenComplete((stored, failure) -> {
                    if (failure != null) {
                        hasFailed = true;
                        Output.error("the reply to " + request.replyTo() + " failed: " + failure.getMessage());
                    }
                });
        return true;
    }
}
