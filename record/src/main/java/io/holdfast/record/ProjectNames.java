package io.holdfast.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import java.util.regex.Pattern;

/**
 * The names that the topics and subscriptions of Google Pub/Sub's projects have in Holdfast, and among permissions.
 *
 * <p>The name is {@code PROJECT.ID}, with the escapes of {@link DeclaredNames}. A name that is too long ends with a digest. In the project
 * {@link #PLAIN}, the name is the id itself, so this project reaches everything that exists.
 */
public final class ProjectNames {
    public static final String PLAIN = "holdfast";

    /** No text in UTF-8 has these bytes, so no id leads to them. */
    private static final String DIGEST = "_-FF";

    private static final String GENERATION = "_-FE";
    private static final int DIGEST_CHARACTERS = 32;
    private static final int GROUP_CHARACTERS_MAX = 100;

    /** Leaves room for a generation, and for the name of a dead-letter topic. */
    private static final int TOPIC_CHARACTERS_MAX = 132;

    private static final Pattern NUMBER = Pattern.compile("[1-9][0-9]{0,5}");

    private ProjectNames() {}

    /** The first choice for a topic. See {@link #laterTopic}. */
    public static String topic(String project, String id) {
        return project.equals(PLAIN) && isOwnName(id) ? id : name(project, id, TOPIC_CHARACTERS_MAX);
    }

    /** The name of a new topic while deleted ones with the same id still serve their subscriptions. The first such generation is 2. */
    public static String laterTopic(String first, int generation) {
        return laterTopics(first) + generation;
    }

    /** The reverse of {@link #laterTopic}. Any other name stays as it is. */
    public static String firstTopic(String name) {
        int at = name.lastIndexOf(GENERATION);
        return at >= 0
                        && NUMBER.matcher(name.substring(at + GENERATION.length()))
                                .matches()
                ? name.substring(0, at)
                : name;
    }

    /** The prefix of all results of {@link #laterTopic}. */
    public static String laterTopics(String first) {
        return first + GENERATION;
    }

    /** Whether a topic with this name can have this id in this project. */
    public static boolean isTopic(String name, String project, String id) {
        String first = topic(project, id);
        String later = laterTopics(first);
        return name.equals(first)
                || (name.startsWith(later)
                        && NUMBER.matcher(name.substring(later.length())).matches());
    }

    /** The queue group of a subscription. */
    public static String group(String project, String id) {
        return name(project, id, GROUP_CHARACTERS_MAX);
    }

    /** The project in a result of {@link #group}. */
    public static String projectOf(String group) {
        int dot = group.indexOf('.');
        return dot < 0 ? PLAIN : DeclaredNames.unescapedAscii(group.substring(0, dot));
    }

    /** The id in a result of {@link #group}. An id that was too long keeps its digest. */
    public static String idOf(String group) {
        return DeclaredNames.unescapedAscii(group.substring(group.indexOf('.') + 1));
    }

    /** Whether a topic can have this name. */
    public static boolean isOwnName(String name) {
        return TopicNames.isWellFormed(name);
    }

    /** What the names of a project begin with. */
    public static String prefix(String project) {
        return project.equals(PLAIN) ? "" : DeclaredNames.escaped(project, false, false) + ".";
    }

    private static String name(String project, String id, int charactersMax) {
        String whole =
                project.equals(PLAIN) && isOwnName(id) ? id : prefix(project) + DeclaredNames.escaped(id, true, false);
        if (whole.length() <= charactersMax) {
            return whole;
        }
        return whole.substring(0, charactersMax - DIGEST.length() - DIGEST_CHARACTERS)
                + DIGEST
                + Hashing.sha256().hashString(whole, UTF_8).toString().substring(0, DIGEST_CHARACTERS);
    }
}
