package io.holdfast.node.request;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.record.DeclaredNames;
import io.holdfast.record.ProjectNames;
import io.holdfast.text.Printable;
import io.holdfast.v1.DeclaredQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The names that users of other protocols gave to what is stored under another name. Empty where that does not apply. */
public final class DisplayNames {
    private static final Pattern WORD = Pattern.compile("[a-zA-Z0-9._-]+");

    private DisplayNames() {}

    public static String of(MetadataImage image, GroupRow group) {
        DeclaredQueue queue = image.namespaces().queueOf(group);
        if (queue != null) {
            return of(queue);
        }
        if (!group.getEntry().getId().isEmpty()) {
            return of(group.getEntry().getId(), group.getEntry().getProject(), ProjectNames.PLAIN);
        }
        String name = decoded(group.getTopic()) + "/" + decoded(group.getName());
        return name.equals(group.getTopic() + "/" + group.getName()) ? "" : name;
    }

    public static String of(MetadataImage image, TopicRow topic) {
        DeclaredQueue queue = image.namespaces().queueOf(topic.getName());
        String name = queue != null
                ? of(queue)
                : topic.getEntry().getId().isEmpty()
                        ? decoded(topic.getName())
                        : of(topic.getEntry().getId(), topic.getEntry().getProject(), ProjectNames.PLAIN);
        return name.equals(topic.getName()) ? "" : name;
    }

    /** A text with each encoded name decoded and quoted. It needs no metadata, because the text can name what was deleted. */
    public static String in(String text) {
        String shown = WORD.matcher(text).replaceAll(word -> {
            String name = decoded(word.group());
            return Matcher.quoteReplacement(
                    name.equals(word.group()) || text.startsWith("'", word.end()) ? name : "'" + name + "'");
        });
        return shown.equals(text) ? "" : Printable.of(shown);
    }

    private static String decoded(String stored) {
        DeclaredNames.QueueAddress given = DeclaredNames.readable(ProjectNames.firstTopic(stored));
        return given.name().isEmpty() ? stored : of(given.name(), given.namespace(), DeclaredNames.ROOT);
    }

    private static String of(DeclaredQueue queue) {
        return of(queue.getDeclaration().getName(), queue.getDeclaration().getNamespace(), DeclaredNames.ROOT);
    }

    private static String of(String name, String scope, String defaultScope) {
        return name.isEmpty() || scope.equals(defaultScope) ? name : name + " (" + scope + ")";
    }
}
