package io.holdfast.cli.reference;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.Errors;
import io.holdfast.v1.ErrorReason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Each {@link ErrorReason}, with its comment in {@code common.proto} and the gRPC code that a node gives it. */
final class ErrorsReference {
    private static final Path PROTO = Path.of("../proto/src/main/protobuf/holdfast/v1/common.proto");
    private static final Pattern COMMENTED = Pattern.compile("(?m)((?:^ +//.*\n)+) +(ERROR_REASON_\\w+) =");

    private ErrorsReference() {}

    static Markdown generate() throws IOException {
        Map<String, String> comments = COMMENTED
                .matcher(Files.readString(PROTO))
                .results()
                .collect(Collectors.toMap(
                        found -> found.group(2),
                        found -> found.group(1).replaceAll("\\s+// ", " ").strip()));
        Markdown page = new Markdown().paragraph("## Reasons").table("reason", "gRPC code", "meaning, and what to do");
        List<String> names = Stream.of(ErrorReason.values())
                .filter(reason -> reason != ErrorReason.UNRECOGNIZED && reason != ErrorReason.ERROR_REASON_UNSPECIFIED)
                .map(ErrorReason::name)
                .sorted()
                .toList();
        for (String name : names) {
            assertThat(comments.get(name))
                    .as("the comment above %s in %s", name, PROTO)
                    .isNotBlank();
            Refusal refusal = Refusal.of(ErrorReason.valueOf(name), "");
            page.row(
                    name.replace("ERROR_REASON_", ""),
                    Errors.status(refusal).getStatus().getCode().name(),
                    comments.get(name));
        }
        return page;
    }
}
