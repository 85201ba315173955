package io.holdfast.protocols.rocketmq;

import com.google.common.base.Splitter;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.JsonBodies;
import io.holdfast.node.message.TextSelector;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/**
 * The tags or the SQL of a subscription. Immutable.
 *
 * @param text the same for equal sets of tags
 */
record MessageFilter(String text, Predicate<Map<String, String>> condition) {
    static final String TAG = "TAG";
    static final MessageFilter ALL = new MessageFilter("*", properties -> true);

    /** Has room for the longest tag of a message. SQL has the lower limit of all selectors. */
    static final int CHARACTERS_MAX = 32_768;

    private static final int PARSE_FAILED = 23;
    private static final int HEAP_BYTES_PER_CHARACTER = 32;

    static MessageFilter parse(String type, String expression) {
        if (expression.length() > CHARACTERS_MAX) {
            throw new RocketMqError(PARSE_FAILED, "write a filter of at most " + CHARACTERS_MAX + " characters");
        }
        if (isByTags(type)) {
            Set<String> tags = new TreeSet<>(
                    Splitter.on("||").trimResults().omitEmptyStrings().splitToList(expression));
            return tags.isEmpty() || expression.equals(ALL.text)
                    ? ALL
                    : new MessageFilter(
                            String.join(" || ", tags),
                            properties -> tags.contains(properties.getOrDefault(RocketMqMessage.TAGS, "")));
        }
        if (!type.equals("SQL92")) {
            throw new RocketMqError(PARSE_FAILED, "filter by TAG or by SQL92");
        }
        try {
            return new MessageFilter(expression, TextSelector.parse(expression));
        } catch (Refusal e) {
            throw new RocketMqError(PARSE_FAILED, e.message());
        }
    }

    /** From a subscription in JSON. */
    static MessageFilter parse(JsonNode subscription) {
        if (subscription.path("classFilterMode").asBoolean(false)) {
            throw RocketMqError.unsupported("filter classes");
        }
        return parse(
                JsonBodies.text(subscription.path("expressionType"), TAG),
                subscription.path("subString").asString(""));
    }

    static boolean isByTags(String type) {
        return type.isEmpty() || type.equals(TAG);
    }

    long heapBytes() {
        return (long) HEAP_BYTES_PER_CHARACTER * text.length();
    }
}
