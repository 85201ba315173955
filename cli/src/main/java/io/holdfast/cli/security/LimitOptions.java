package io.holdfast.cli.security;

import io.holdfast.cli.TopicOptions;
import io.holdfast.client.UserLimits;
import io.holdfast.client.UserUpdate;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** What a user may use. */
final class LimitOptions {
    @Option(
            names = "--publish-rate",
            paramLabel = "SIZE",
            converter = TopicOptions.Sizes.class,
            description = "Bytes that the user can publish per second on each node. Further requests have to wait. 0"
                    + " means no limit.")
    @Nullable
    Long publish;

    @Option(
            names = "--consume-rate",
            paramLabel = "SIZE",
            converter = TopicOptions.Sizes.class,
            description = "Bytes that the user can consume per second on each node. 0 means no limit.")
    @Nullable
    Long consume;

    @Option(
            names = "--request-rate",
            description = "Requests that the user can make per second on each node. 0 means no limit.")
    @Nullable
    Integer requests;

    @Option(
            names = "--connections",
            description = "Connections that the user can have to each node. The node refuses requests on further ones."
                    + " 0 means no limit.")
    @Nullable
    Integer connections;

    void addTo(UserUpdate update) {
        Optional.ofNullable(publish).ifPresent(update::publishBytesPerSecond);
        Optional.ofNullable(consume).ifPresent(update::consumeBytesPerSecond);
        Optional.ofNullable(requests).ifPresent(update::requestsPerSecond);
        Optional.ofNullable(connections).ifPresent(update::connections);
    }

    static String text(UserLimits limits) {
        return text(limits.publishBytesPerSecond(), "published bytes a second and node")
                + text(limits.consumeBytesPerSecond(), "consumed bytes a second and node")
                + text(limits.requestsPerSecond(), "requests a second and node")
                + text(limits.connections(), "connections to a node");
    }

    private static String text(long limit, String what) {
        return limit == 0 ? "" : ", at most " + limit + " " + what;
    }
}
