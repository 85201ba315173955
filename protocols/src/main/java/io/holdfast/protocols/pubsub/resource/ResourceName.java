package io.holdfast.protocols.pubsub.resource;

import io.holdfast.consensus.Refusal;
import io.holdfast.record.ProjectNames;
import io.holdfast.record.Truncation;
import io.holdfast.v1.SubscriptionEntry;
import io.holdfast.v1.TopicEntry;
import java.util.UUID;
import java.util.regex.Pattern;

/** A Pub/Sub name such as {@code projects/shop/topics/orders}. The methods that read a name throw a {@link Refusal} if it is invalid. */
public record ResourceName(String project, Kind kind, String id) {
    /** Stands for the topic of a subscription that has outlived it. */
    public static final String DELETED_TOPIC = "_deleted-topic_";

    private static final String PROJECTS = "projects/";
    private static final int SHOWN_CHARACTERS_MAX = 400;
    private static final Pattern PROJECT = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9._:-]{0,99}");
    private static final Pattern NEW_ID = Pattern.compile("(?!goog)[a-zA-Z][a-zA-Z0-9._~+%-]{2,254}");

    /** The names of Holdfast need not follow Google's rules. The longest is TOPIC~GROUP. */
    private static final Pattern PLAIN_ID = Pattern.compile("[a-zA-Z0-9._~+%-]{1,350}");

    public enum Kind {
        TOPIC("topics"),
        SUBSCRIPTION("subscriptions"),
        SNAPSHOT("snapshots");

        private final String collection;

        Kind(String collection) {
            this.collection = collection;
        }
    }

    /** The name of something that may exist. */
    public static ResourceName parse(Kind kind, String text) {
        String[] parts = text.split("/", 5);
        if (parts.length != 4
                || !text.startsWith(PROJECTS)
                || !PROJECT.matcher(parts[1]).matches()
                || !parts[2].equals(kind.collection)) {
            throw invalid("use a name such as projects/PROJECT/" + kind.collection + "/ID", text);
        }
        ResourceName name = new ResourceName(parts[1], kind, parts[3]);
        return name.isPlain() ? name : name.checkedAsNew();
    }

    /** The name of something to create. */
    public static ResourceName parseNew(Kind kind, String text) {
        return parse(kind, text).checkedAsNew();
    }

    /** For a request that leaves the name to the server. */
    public static ResourceName random(String project, Kind kind) {
        return new ResourceName(project, kind, "auto-" + UUID.randomUUID());
    }

    /** The project in {@code projects/PROJECT}. */
    public static String parseProject(String text) {
        if (!text.startsWith(PROJECTS)
                || !PROJECT.matcher(text.substring(PROJECTS.length())).matches()) {
            throw invalid("use a name such as projects/PROJECT", text);
        }
        return text.substring(PROJECTS.length());
    }

    public static ResourceName of(TopicEntry entry) {
        return new ResourceName(entry.getProject(), Kind.TOPIC, entry.getId());
    }

    public static ResourceName of(SubscriptionEntry entry) {
        return new ResourceName(entry.getProject(), Kind.SUBSCRIPTION, entry.getId());
    }

    /** Whether {@link #parse} accepts this name. */
    public boolean isValid() {
        return PROJECT.matcher(project).matches()
                && (isPlain() || NEW_ID.matcher(id).matches());
    }

    private boolean isPlain() {
        return project.equals(ProjectNames.PLAIN) && PLAIN_ID.matcher(id).matches();
    }

    private ResourceName checkedAsNew() {
        if (!NEW_ID.matcher(id).matches()) {
            throw invalid(
                    "use an id with 3 to 255 of the characters a-z A-Z 0-9 . _ - ~ + % that begins with a letter, but"
                            + " not with goog",
                    toString());
        }
        return this;
    }

    private static Refusal invalid(String advice, String text) {
        return Refusal.invalid(advice + ": '" + Truncation.cut(text, SHOWN_CHARACTERS_MAX) + "' is invalid");
    }

    @Override
    public String toString() {
        return PROJECTS + project + "/" + kind.collection + "/" + id;
    }
}
