package io.holdfast.node.request;

import com.google.common.hash.Hashing;
import io.holdfast.consensus.Refusal;
import java.nio.charset.StandardCharsets;

/** The limits of the names and texts that consumer groups store, for all protocols. Each method throws a {@link Refusal}. */
public final class GroupNames {
    /** The longest text that Kafka's protocol can carry. */
    private static final int GROUP_BYTES_MAX = Short.MAX_VALUE;

    private static final int MEMBER_CHARACTERS_MAX = 250;
    private static final int METADATA_CHARACTERS_MAX = 4096;

    private GroupNames() {}

    /** The name must not be empty: a checkpoint has no key for such a group. */
    public static void checkGroup(String name) {
        if (name.isEmpty() || name.getBytes(StandardCharsets.UTF_8).length > GROUP_BYTES_MAX) {
            throw Refusal.invalid("use a consumer group name of 1 to " + GROUP_BYTES_MAX + " bytes");
        }
    }

    /** For a member of a group. */
    public static void checkMember(String group, String member) {
        checkGroup(group);

        if (member.isEmpty() || member.length() > MEMBER_CHARACTERS_MAX) {
            throw Refusal.invalid("use a random member id of 1 to " + MEMBER_CHARACTERS_MAX + " characters");
        }
    }

    /** An id within the limit, for a client that builds its own from addresses. A longer one ends with a digest. */
    public static String shortMember(String member) {
        if (member.length() <= MEMBER_CHARACTERS_MAX) {
            return member;
        }
        String digest =
                Hashing.sha256().hashString(member, StandardCharsets.UTF_8).toString();
        return member.substring(0, MEMBER_CHARACTERS_MAX - digest.length()) + digest;
    }

    public static void checkPlace(String instance, String rack) {
        if (instance.length() > MEMBER_CHARACTERS_MAX || rack.length() > MEMBER_CHARACTERS_MAX) {
            throw Refusal.invalid("use an instance id and a rack of at most " + MEMBER_CHARACTERS_MAX + " characters");
        }
    }

    /** For the text that a client stores with an offset. */
    public static void checkMetadata(String metadata) {
        if (metadata.length() > METADATA_CHARACTERS_MAX) {
            throw Refusal.invalid("store at most " + METADATA_CHARACTERS_MAX + " characters with an offset");
        }
    }
}
