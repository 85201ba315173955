package io.holdfast.consensus.raft;

import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The rule by which the two ends of each connection between nodes compare their clusters. A recovery of the metadata gives the cluster the
 * id {@code ORIGINAL.RECOVERIES.RANDOM}, so that the nodes that were lost count as another cluster.
 */
public final class ClusterIds {
    private static final Pattern RECOVERED = Pattern.compile("([^.]+)\\.([1-9]\\d{0,5})\\.[0-9a-f]{8}");

    private ClusterIds() {}

    /** An empty id differs from none: its node has no cluster yet, or is of a version that does not send the id. */
    public static boolean differ(String own, String other) {
        return !own.isEmpty() && !other.isEmpty() && !own.equals(other);
    }

    /** A new id for a cluster whose metadata are recovered. */
    public static String afterRecovery(String id) {
        return original(id) + "." + (recoveries(id) + 1) + "."
                + HexFormat.of().toHexDigits(new SecureRandom().nextInt());
    }

    /** The id with which the cluster was formed. */
    public static String original(String id) {
        Matcher parts = RECOVERED.matcher(id);
        return parts.matches() ? parts.group(1) : id;
    }

    /** How often the metadata of the cluster were recovered. */
    public static int recoveries(String id) {
        Matcher parts = RECOVERED.matcher(id);
        return parts.matches() ? Integer.parseInt(parts.group(2)) : 0;
    }

    /** Whether the other id names the same cluster after a further recovery. */
    public static boolean isSuperseded(String own, String other) {
        return original(own).equals(original(other)) && recoveries(own) < recoveries(other);
    }

    /** The reason that a refused caller is given. */
    public static String refusal(String own, String caller) {
        return "the node at this address belongs to cluster " + own + ", but its caller belongs to " + caller;
    }
}
