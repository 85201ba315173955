package io.holdfast.protocols.queues.channel;

import io.holdfast.node.message.BrokerChannel;
import io.holdfast.subject.RecordSubjects;
import io.holdfast.subject.Subject;
import java.security.SecureRandom;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The routing keys of AMQP's default exchange that name an inbox among the subjects, not a queue. So a direct reply finds its node as a live
 * message.
 */
final class ReplyAddresses {
    private static final String PREFIX = BrokerChannel.DIRECT_REPLY + ".";
    private static final String INBOXES = Subject.INBOX + ".";
    private static final String OWN_INBOXES = INBOXES + Subject.NODE_INBOX;
    private static final SecureRandom RANDOM = new SecureRandom();

    private ReplyAddresses() {}

    /** Whoever knows an address can reply to it, so it must not be guessed. */
    static String next() {
        byte[] token = new byte[16];
        RANDOM.nextBytes(token);
        return PREFIX + HexFormat.of().formatHex(token);
    }

    /** Whether the name is reserved for direct replies. */
    static boolean isDirect(String name) {
        return name.equals(BrokerChannel.DIRECT_REPLY) || name.startsWith(PREFIX);
    }

    /** The inbox of a direct reply, or that of a client of subjects. Null for other addresses. */
    static @Nullable Subject inbox(@Nullable String address) {
        if (address == null) {
            return null;
        }
        if (address.startsWith(PREFIX)) {
            return RecordSubjects.ofTopic(OWN_INBOXES + address.substring(PREFIX.length()));
        }
        return address.startsWith(INBOXES) ? RecordSubjects.ofTopic(address) : null;
    }
}
