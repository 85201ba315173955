package io.holdfast.node.log;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.subject.LastValueSearch.Position;
import io.holdfast.subject.Subject;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;

/** The page token of last values: the partition's group id and a {@link Position}, in Base64 for URLs. */
final class LastValuesToken {
    /** A key can be the beginning of a subject and the end of a filter. */
    private static final int LENGTH_MAX = 3 * Subject.BYTES_MAX;

    private LastValuesToken() {}

    static String of(GroupId group, Position position) {
        byte[] id = group.bytes();
        ByteBuffer token = ByteBuffer.allocate(id.length + 2 * Long.BYTES + position.key().length)
                .put(id)
                .putLong(position.asOf())
                .putLong(position.below())
                .put(position.key());
        return Base64.getUrlEncoder().withoutPadding().encodeToString(token.array());
    }

    /** @throws Refusal if the text is not a token of this partition */
    static Position parse(GroupId group, String text) {
        if (text.length() > LENGTH_MAX) {
            throw invalid();
        }
        try {
            ByteBuffer token = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text));
            byte[] id = new byte[group.bytes().length];
            long asOf = token.get(id).getLong();
            long below = token.getLong();
            byte[] key = new byte[token.remaining()];
            token.get(key);
            if (!Arrays.equals(id, group.bytes()) || below < 0 || below > asOf) {
                throw invalid();
            }
            return new Position(asOf, key, below);
        } catch (IllegalArgumentException | BufferUnderflowException e) {
            throw invalid();
        }
    }

    static Refusal invalid() {
        return Refusal.invalid("pass the next_page_token of this partition's page before, or none for the first page");
    }
}
