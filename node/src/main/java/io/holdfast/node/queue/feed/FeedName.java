package io.holdfast.node.queue.feed;

import io.holdfast.consensus.queue.NonExpiringLeases;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The name of a feed as a member of its group, such as {@code connections@node-2/1798345792000/7}.
 *
 * @param process of the node; see {@code NodeProcesses}
 * @param number differs for each feed of the process
 */
record FeedName(int node, long process, long number) {
    private static final String PREFIX = NonExpiringLeases.MEMBER_PREFIX;
    private static final Pattern FORM = Pattern.compile(PREFIX + "(\\d{1,10})/(\\d{1,18})/(\\d{1,18})");

    /** Null if the member is no feed. */
    static @Nullable FeedName parse(String member) {
        Matcher parts = FORM.matcher(member);
        return parts.matches()
                ? new FeedName(
                        (int) Long.parseLong(parts.group(1)),
                        Long.parseLong(parts.group(2)),
                        Long.parseLong(parts.group(3)))
                : null;
    }

    String member() {
        return PREFIX + Integer.toUnsignedString(node) + "/" + process + "/" + number;
    }
}
