package io.holdfast.cli;

import com.google.common.base.Throwables;
import io.holdfast.cli.local.LocalNode;
import io.holdfast.cli.log.PrintableTrace;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastException;
import io.holdfast.node.config.ConfigException;
import io.holdfast.node.schema.format.SchemaException;
import io.holdfast.text.Printable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Explains why a command failed, with one line on standard error and an exit code. */
final class Failures {
    /** Class name that picocli puts before the message of an exception that it does not know. */
    private static final Pattern EXCEPTION_NAME = Pattern.compile("\\(?\\b(?:[a-z]+\\.)+[A-Z]\\w*Exception: ");

    private static final Set<ErrorReason> WITHOUT_LEADER =
            Set.of(ErrorReason.UNAVAILABLE, ErrorReason.NOT_LEADER, ErrorReason.DEADLINE_EXPIRED);

    private Failures() {}

    /** Reports a command line that is not valid. */
    static int refuse(ParameterException wrong) {
        Output.error(refusal(wrong));
        return Main.EXIT_USAGE;
    }

    static String refusal(ParameterException wrong) {
        String name = wrong.getCommandLine().getCommandSpec().qualifiedName();
        StringBuilder line = new StringBuilder(name).append(": ").append(withoutClassNames(wrong.getMessage()));
        if (wrong instanceof UnmatchedArgumentException unmatched) {
            List<String> suggestions = unmatched.getSuggestions().stream()
                    .map(one -> one.startsWith("-") ? one : name + " " + one)
                    .toList();
            if (!suggestions.isEmpty()) {
                line.append(". Did you mean: ")
                        .append(String.join(" or ", suggestions))
                        .append('?');
            }
        }
        return Printable.of(line + " (" + name + " --help)");
    }

    /** Reports the exception of a command. Prints the stack trace of an unexpected one. */
    static int explain(Exception failure, CommandLine command) {
        String name = command.getCommandSpec().qualifiedName();
        if (failure instanceof OutputException output) {
            return explain(output, name);
        }
        if (failure instanceof ConfigException) {
            Output.error(name + ": " + failure.getMessage());
            return Main.EXIT_CONFIG;
        }
        if (failure instanceof HoldfastException || failure instanceof SchemaException) {
            Output.error(name + ": " + failure.getMessage() + anyReplicaHint(failure, command));
            return Main.EXIT_FAILED;
        }
        if (failure instanceof LocalNode.StartFailure) {
            (name + ": " + failure.getMessage()).replace("\t", "    ").lines().forEach(Output::error);
            return Main.EXIT_FAILED;
        }
        if (failure instanceof IOException || failure instanceof UncheckedIOException) {
            Output.error(name + ": " + (failure instanceof FileSystemException file ? text(file) : failure.getMessage())
                    + anyReplicaHint(failure, command));
            return Main.EXIT_FAILED;
        }
        if (failure instanceof IllegalArgumentException && failure.getMessage() != null) { // of invalid settings
            return refuse(new ParameterException(command, failure.getMessage()));
        }
        Output.errorText(PrintableTrace.of(failure));
        return Main.EXIT_FAILED;
    }

    /** Empty unless the command could do without the leader that it has missed. */
    private static String anyReplicaHint(Exception failure, CommandLine command) {
        boolean canHelp = command.getCommandSpec().findOption(AnyReplicaOption.NAME) != null
                && !command.getParseResult().hasMatchedOption(AnyReplicaOption.NAME)
                && Throwables.getCausalChain(failure).stream()
                        .anyMatch(cause -> cause instanceof HoldfastException refusal
                                && WITHOUT_LEADER.contains(refusal.reason()));
        return canHelp
                ? ". If the cluster has lost its majority, " + AnyReplicaOption.NAME + " reads from the survivors"
                : "";
    }

    /** Prints nothing if the next program of a pipeline has stopped reading. */
    static int explain(OutputException failure, String name) {
        if (!failure.isPipeClosed()) {
            Output.error(name + ": " + failure.getMessage());
        }
        return Main.EXIT_FAILED;
    }

    private static String withoutClassNames(@Nullable String message) {
        return message == null ? "" : EXCEPTION_NAME.matcher(message).replaceAll("");
    }

    /** These exceptions name the file in their message, but the problem only in their class. */
    private static String text(FileSystemException failure) {
        String what = failure instanceof AccessDeniedException
                ? "permission denied"
                : failure instanceof NoSuchFileException
                        ? "no such file"
                        : failure instanceof FileAlreadyExistsException
                                ? "the file exists already"
                                : failure instanceof NotDirectoryException ? "not a folder" : failure.getReason();
        return what == null ? failure.toString() : what + ": " + failure.getFile();
    }
}
