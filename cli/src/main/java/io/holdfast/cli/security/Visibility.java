package io.holdfast.cli.security;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Permission.ResourceType;
import java.io.IOException;

/** Whether a user sees the whole cluster. Lists leave out the topics and groups that their caller may not describe, and do not say so. */
public record Visibility(boolean allTopics, boolean allGroups) {
    public static Visibility of(HoldfastClient client) {
        return new Visibility(
                client.security().seesAll(ResourceType.TOPIC), client.security().seesAll(ResourceType.GROUP));
    }

    public boolean isComplete() {
        return allTopics && allGroups;
    }

    /** What the user lacks, for a message. Only for a view that is not complete. */
    public String lack() {
        return "this user may not describe all " + (allTopics ? "groups" : allGroups ? "topics" : "topics and groups");
    }

    /** How the user gets a complete view. */
    public String remedy() {
        return "holdfast permission grant USER describe" + (allTopics ? "" : " '*'")
                + (allGroups ? "" : " --group '*'");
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
