package io.holdfast.client;

import io.holdfast.subject.SubjectFilter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a subscription gets. Create it with {@link #builder}. Set at most one of {@code from}, {@code lastValues} and {@code after}, and none
 * of them with {@code live} or {@code group}.
 *
 * @param filters 1 to 100. In a filter, {@code *} stands for one token, and {@code >} at the end for one or more
 * @param group of all subscribers with the same live group, one gets each message. Implies {@code live}. Default: null
 * @param live whether to deliver all messages live, also those with a home: at most once, without reading the log. Default: false
 * @param from where to begin in the homes: earliest, latest or a time. Default: latest
 * @param lastValues whether to begin with the last stored message of each subject. Default: false
 * @param after continues after a {@link Subscription#position} of a subscription with the same filters. Default: null
 * @param bytesAheadMax bytes of messages to fetch in advance. Default: 2 MiB
 */
public record SubscriptionSettings(
        List<String> filters,
        @Nullable String group,
        boolean live,
        Position from,
        boolean lastValues,
        @Nullable String after,
        int bytesAheadMax) {

    /** @throws IllegalArgumentException if a filter is invalid, or settings contradict each other */
    public SubscriptionSettings {
        filters = List.copyOf(filters);
        if (filters.isEmpty()) {
            throw new IllegalArgumentException("name at least one filter, such as orders.>");
        }
        filters.forEach(SubjectFilter::parse);
        if ("".equals(group)) {
            throw new IllegalArgumentException("give the live group a name: it is empty");
        }
        if ("".equals(after)) {
            throw new IllegalArgumentException("continue after a position of a subscription: this one is empty");
        }
        if (from instanceof Position.Offset) {
            throw new IllegalArgumentException(
                    "start from earliest, latest or a time: an offset belongs to one partition");
        }
        int starts = (from == Position.latest() ? 0 : 1) + (lastValues ? 1 : 0) + (after == null ? 0 : 1);
        if (starts > 1) {
            throw new IllegalArgumentException("set only one of from, lastValues and after");
        }
        live |= group != null;
        if (live && starts > 0) {
            throw new IllegalArgumentException(
                    "remove from, lastValues and after: a live subscription gets only new messages");
        }
        if (bytesAheadMax < 1) {
            throw new IllegalArgumentException("bytesAheadMax must be at least 1");
        }
    }

    /** New messages that match one of these filters. */
    public static SubscriptionSettings of(String... filters) {
        return builder(filters).build();
    }

    /** Starts from the defaults. */
    public static Builder builder(String... filters) {
        return new Builder(List.of(filters));
    }

    /** Each method sets the component of its name; see {@link SubscriptionSettings}. Not thread-safe. */
    public static final class Builder {
        private final List<String> filters;
        private @Nullable String group;
        private boolean live;
        private Position from = Position.latest();
        private boolean lastValues;
        private @Nullable String after;
        private int bytesAheadMax = 2 << 20;

        private Builder(List<String> filters) {
            this.filters = filters;
        }

        public Builder group(@Nullable String group) {
            this.group = group;
            return this;
        }

        public Builder live(boolean live) {
            this.live = live;
            return this;
        }

        public Builder from(Position from) {
            this.from = from;
            return this;
        }

        public Builder lastValues(boolean lastValues) {
            this.lastValues = lastValues;
            return this;
        }

        public Builder after(@Nullable String after) {
            this.after = after;
            return this;
        }

        public Builder bytesAheadMax(int bytesAheadMax) {
            this.bytesAheadMax = bytesAheadMax;
            return this;
        }

        public SubscriptionSettings build() {
            return new SubscriptionSettings(filters, group, live, from, lastValues, after, bytesAheadMax);
        }
    }
}
