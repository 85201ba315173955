package io.holdfast.protocols.queues.exchange;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.MessageLite;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.StateKind;
import io.holdfast.consensus.memory.StateMemory;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.MetadataSizes;
import io.holdfast.node.message.TypedValues;
import io.holdfast.record.DeclaredNames;
import io.holdfast.v1.TypedValue;
import java.util.Collection;
import java.util.Map;

/** Limits the size and the number of AMQP declarations. Each method throws a {@link Refusal}. Concurrent requests can pass a count by a few. */
final class TopologyLimits {
    static final int NAME_BYTES_MAX = DeclaredNames.QUEUE_BYTES_MAX;
    static final int NAMESPACES_MAX = 1_000;
    static final int LOGGED_QUEUES_MAX = 10_000;
    static final int ROW_BYTES_MAX = 16 << 10;
    /** Nodes send all metadata to each other in one message. */
    static final long BYTES_MAX = 32 << 20;

    static final int ROWS_MAX = 250_000;

    /** The topics of its queues begin with its name, and a permission for all of them must still be possible. */
    private static final int NAMESPACE_CHARACTERS_MAX = 150;

    private TopologyLimits() {}

    static void checkName(String what, String name) {
        if (name.length() > NAME_BYTES_MAX || name.getBytes(UTF_8).length > NAME_BYTES_MAX) {
            throw Refusal.invalid("shorten the " + what + " to " + NAME_BYTES_MAX + " bytes");
        }
        if (!UTF_8.newEncoder().canEncode(name)) { // JSON can express it, but the row would get another name
            throw Refusal.invalid("write the " + what + " in valid Unicode: it has half of a surrogate pair");
        }
    }

    static void checkNewNamespace(MetadataImage image, String name) {
        if (DeclaredNames.topic(name, "").length()
                        - DeclaredNames.topic("a", "").length()
                >= NAMESPACE_CHARACTERS_MAX) {
            throw Refusal.invalid("shorten the name of the namespace to " + NAMESPACE_CHARACTERS_MAX
                    + " characters, where each byte other than a-z A-Z 0-9 _ - counts as four");
        }
        if (image.namespaces().all().size() >= NAMESPACES_MAX) {
            throw Refusal.invalid("delete unused namespaces: the cluster has reached its limit of " + NAMESPACES_MAX);
        }
    }

    /** A command that nests too deeply could be written, but no replica could read it. */
    static void checkRow(MessageLite row, Map<String, TypedValue> arguments) {
        checkDepth(arguments.values(), 0);
        if (row.getSerializedSize() > ROW_BYTES_MAX) {
            throw Refusal.invalid("shorten the arguments: with the names, they may have " + ROW_BYTES_MAX + " bytes");
        }
    }

    private static void checkDepth(Collection<TypedValue> values, int depth) {
        for (TypedValue value : values) {
            if (value.hasList() || value.hasTable()) {
                if (depth == TypedValues.DEPTH_MAX) {
                    throw Refusal.invalid("nest lists and tables at most " + depth + " deep in the arguments");
                }
                checkDepth(value.getList().getValuesList(), depth + 1);
                checkDepth(value.getTable().getFieldsMap().values(), depth + 1);
            }
        }
    }

    static void checkRoom(MetadataImage image, StateMemory memory) {
        long rows = image.declarations();
        long bytes = image.declarationBytes();
        if (rows >= ROWS_MAX || bytes >= BYTES_MAX) {
            throw Refusal.invalid(
                    "delete unused exchanges, queues or bindings: together they have reached the cluster's limit of "
                            + (rows >= ROWS_MAX ? Integer.toString(ROWS_MAX) : (BYTES_MAX >> 20) + " MiB"));
        }
        memory.grow(StateKind.METADATA, MetadataSizes.DECLARATION_BYTES);
    }

    static void checkRoomForLogged(MetadataImage image) {
        if (image.namespaces().logged().size() + image.draining().all().size() >= LOGGED_QUEUES_MAX) {
            throw Refusal.invalid("delete unused queues: the cluster has reached its limit of " + LOGGED_QUEUES_MAX
                    + " queues that are not temporary");
        }
    }
}
