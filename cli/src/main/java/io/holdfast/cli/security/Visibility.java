package io.holdfast.cli.security;

import io.holdfast.client.ExchangeAdmin;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Permission.ResourceType;
import java.io.IOException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Whether a user sees the whole cluster. Lists leave out what their caller may not describe, and do not say so. */
public record Visibility(boolean allTopics, boolean allGroups, boolean allExchanges) {
    /** Exchanges count only in a cluster with declared queues, so that other clusters need no permission for them. */
    public static Visibility of(HoldfastClient client) {
        return new Visibility(
                client.security().seesAll(ResourceType.TOPIC),
                client.security().seesAll(ResourceType.GROUP),
                client.exchanges().queues(ExchangeAdmin.ALL_NAMESPACES).isEmpty()
                        || client.security().seesAll(ResourceType.EXCHANGE));
    }

    public boolean isComplete() {
        return allTopics && allGroups && allExchanges;
    }

    /** What the user lacks, for a message. Only for a view that is not complete. */
    public String lack() {
        return "this user may not describe all "
                + Stream.of(allTopics ? "" : "topics", allGroups ? "" : "groups", allExchanges ? "" : "exchanges")
                        .filter(kind -> !kind.isEmpty())
                        .collect(Collectors.joining(" and "));
    }

    /** How the user gets a complete view. */
    public String remedy() {
        return "holdfast permission grant USER describe" + (allTopics ? "" : " '*'")
                + (allGroups ? "" : " --group '*'")
                + (allExchanges ? "" : " --exchange '*' --namespace '*'");
    }

    /**
     * @param result what a command makes, such as {@code the backup}
     * @throws IOException unless the view is complete
     */
    public void requireComplete(String result) throws IOException {
        if (!isComplete()) {
            throw new IOException("ask an administrator for the permission (" + remedy() + "), or add --partial: "
                    + lack() + ", so " + result + " may be incomplete");
        }
    }
}
