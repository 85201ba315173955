package io.holdfast.node.schema.format.json;

import com.google.common.collect.Lists;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Looks for a value of the writer that the reader refuses because it matches several branches of a {@code oneOf}. It tries examples: to
 * demand a proof that there is none would refuse each new branch for objects that permit further properties. One thread.
 */
final class JsonOverlaps {
    /** A trial is one example for one part of a schema. */
    private static final int TRIALS = 200_000;

    private final JsonBundle reading;
    private final JsonBundle writing;
    private final JsonExamples readerExamples;
    private final JsonExamples writerExamples;
    private final JsonValidator.Budget budget = new JsonValidator.Budget();
    private int trialsLeft = TRIALS;

    JsonOverlaps(JsonBundle reading, JsonBundle writing) {
        this.reading = reading;
        this.writing = writing;
        readerExamples = new JsonExamples(reading);
        writerExamples = new JsonExamples(writing);
    }

    Optional<JsonNode> find(JsonNode reader, JsonNode writer) {
        if (trialsLeft <= 0) {
            return Optional.empty();
        }
        List<JsonNode> parts = reading.withParts(reader);
        trialsLeft -= parts.size() - 1;
        ObjectNode overlap = JsonNodeFactory.instance.objectNode().set("not", reader);
        ArrayNode choices = overlap.putArray("anyOf");
        for (JsonNode part : parts) {
            if (part.path("oneOf").size() > 1) {
                choices.addObject()
                        .set("anyOf", part.get("oneOf"))
                        .putObject("not")
                        .set("oneOf", part.get("oneOf"));
            }
        }
        if (choices.isEmpty()) {
            return Optional.empty();
        }
        List<JsonNode> written = writing.withParts(writer);
        JsonValidator matchesSeveral = reading.validator(overlap);
        JsonValidator isWritten = writing.validator(writer);
        // New branches are mostly the last ones.
        return Stream.concat(
                        Lists.reverse(parts).stream().flatMap(readerExamples::of),
                        written.stream().flatMap(writerExamples::of))
                .distinct()
                .takeWhile(example -> (trialsLeft -= parts.size() + written.size()) > 0)
                .filter(example -> isWritten.accepts(example, budget) && matchesSeveral.accepts(example, budget))
                .findFirst();
    }
}
