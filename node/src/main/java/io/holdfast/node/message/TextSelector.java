package io.holdfast.node.message;

import io.holdfast.consensus.filter.Selector;
import java.util.Map;
import java.util.function.Predicate;

/** Selectors for messages whose properties are all texts, by RocketMQ's rules. */
public final class TextSelector {
    private TextSelector() {}

    /** @throws io.holdfast.consensus.Refusal if it is invalid */
    public static Predicate<Map<String, String>> parse(String sql) {
        Selector selector = Selector.parseForRocketMq(sql);
        return properties -> selector.matches(properties::get);
    }
}
