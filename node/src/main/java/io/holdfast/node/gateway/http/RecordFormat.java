package io.holdfast.node.gateway.http;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.config.Choices;
import java.util.List;

/** How an answer shows the keys and values of records. Bytes that do not fit the format are shown in Base64. */
enum RecordFormat {
    /** As text. */
    TEXT,
    /** Objects and arrays as JSON, others as text. */
    JSON,
    BASE64;

    /** The parameter of a request that chooses the format. */
    static final String PARAMETER = "format";

    /** @throws Refusal if there is no such format */
    static RecordFormat of(List<String> parameter) {
        String name = parameter.isEmpty() ? "text" : parameter.get(parameter.size() - 1);
        try {
            return Choices.of(name, RecordFormat.class);
        } catch (IllegalArgumentException e) {
            throw Refusal.invalid("set format to text, json or base64");
        }
    }
}
