package io.holdfast.consensus;

import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.WriteOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An expected refusal of a request. It carries what the API reports: the reason, whether a write may have taken effect, when to retry, and
 * details for programs. It has no stack trace, because it is an answer and not a bug.
 */
public final class Refusal extends RuntimeException {
    /** A fact of TOPIC_FULL: the batch is larger than the limit itself. */
    public static final String NEVER_FITS = "never_fits";

    /** A fact of UNAVAILABLE: the leader has not read enough of a backlog to answer, and continues to read. */
    public static final String SEARCHING = "searching";
    /** A fact of a request that succeeds only after another one from the same client. */
    public static final String OUT_OF_ORDER = "out_of_order";

    /** A fact: the rule by which a stream has refused a batch, such as {@code subject_offset}. */
    public static final String STREAM_RULE = "stream_rule";

    /** A fact: what the condition of a record should have expected. */
    public static final String ACTUAL = "actual";

    /** A fact of OVERLOADED: the partition is hibernated, and must wait for other partitions. */
    public static final String AWAITS_ACTIVATION = "awaits_activation";

    /** A fact of UNAVAILABLE: the records are in the tier, and not here yet. The value is {@link #DOWNLOADING} or {@link #STORE_FAILS}. */
    private static final String TIER = "tier";

    private static final String DOWNLOADING = "downloading";
    private static final String STORE_FAILS = "store_fails";
    /** A fact of a download: see {@link #precedence}. */
    private static final String PRECEDENCE_MS = "precedence_ms";
    /** A fact of UNAVAILABLE: see {@link #loginExpired}. */
    private static final String LOGIN_EXPIRED = "login_expired";

    private static final long ASK_AGAIN_MS = 50;
    private static final long serialVersionUID = 1L;

    private final ErrorReason reason;
    private final WriteOutcome outcome;
    private final transient @Nullable Duration retryAfter;
    private final transient Map<String, String> facts;
    private final transient @Nullable CompletableFuture<Void> awaited;

    /**
     * Who can cure a refusal. It follows from the reason and the facts, so it is the same on each node that it passes. Only the
     * outcome says whether the request may have taken effect already.
     */
    public enum Cure {
        /** The state passes by itself, as an election, a start or a stop does. The node may wait, and repeat the request. */
        WAITING,
        /** The client can send the request again, later or to another node. A repeat by the node would add to its load, or come too late. */
        RETRY,
        /** The login has expired. The client can send the request again with new credentials; the node has none. */
        NEW_LOGIN,
        /** The same request fails again, until somebody changes the cluster, its limits or the client. */
        NOBODY;

        public static Cure of(ErrorReason reason, Map<String, String> facts) {
            return switch (reason) {
                case ERROR_REASON_NOT_LEADER -> WAITING;
                case ERROR_REASON_UNAVAILABLE -> facts.containsKey(LOGIN_EXPIRED) ? NEW_LOGIN : WAITING;
                case ERROR_REASON_OVERLOADED, ERROR_REASON_DEADLINE_EXPIRED, ERROR_REASON_READ_TOO_STALE -> RETRY;
                default -> NOBODY;
            };
        }
    }

    public Refusal(
            ErrorReason reason,
            WriteOutcome outcome,
            String message,
            @Nullable Duration retryAfter,
            Map<String, String> facts) {
        this(reason, outcome, message, retryAfter, facts, null);
    }

    private Refusal(
            ErrorReason reason,
            WriteOutcome outcome,
            String message,
            @Nullable Duration retryAfter,
            Map<String, String> facts,
            @Nullable CompletableFuture<Void> awaited) {
        super(message, null, false, false);
        this.awaited = awaited;
        this.reason = reason;
        this.outcome = outcome;
        this.retryAfter = retryAfter;
        this.facts = Map.copyOf(facts);
    }

    /** A refusal after which nothing was written. */
    public static Refusal of(ErrorReason reason, String message) {
        return new Refusal(reason, WriteOutcome.WRITE_OUTCOME_NOT_APPLIED, message, null, Map.of());
    }

    /** The request is invalid; nothing was written. */
    public static Refusal invalid(String message) {
        return of(ErrorReason.ERROR_REASON_INVALID_REQUEST, message);
    }

    /** Nothing was written; the same request can succeed later. */
    public static Refusal later(ErrorReason reason, String message, Duration retryAfter) {
        return new Refusal(reason, WriteOutcome.WRITE_OUTCOME_NOT_APPLIED, message, retryAfter, Map.of());
    }

    public static Refusal of(ErrorReason reason, String message, Map<String, String> facts) {
        return new Refusal(reason, WriteOutcome.WRITE_OUTCOME_NOT_APPLIED, message, null, facts);
    }

    /**
     * This node does not lead the group.
     *
     * @param leader node that leads; 0 if unknown
     */
    public static Refusal notLeader(WriteOutcome outcome, int leader, String leaderAddress) {
        String advice = leader == 0
                ? "try again in a moment: no leader is known"
                : "send it to node " + leader + ", which leads this partition";
        String message = outcome == WriteOutcome.WRITE_OUTCOME_UNKNOWN
                ? "repeat the request if that is safe, or check what is stored: the leader has changed meanwhile"
                : advice;
        Map<String, String> facts = leader == 0
                ? Map.of()
                : Map.of("leader_node", Integer.toString(leader), "leader_address", leaderAddress);
        return new Refusal(ErrorReason.ERROR_REASON_NOT_LEADER, outcome, message, Duration.ofMillis(50), facts);
    }

    /** A node without data cannot finish its start while the metadata have no majority. */
    public static Refusal starting(@Nullable Duration retryAfter) {
        return new Refusal(
                ErrorReason.ERROR_REASON_UNAVAILABLE,
                WriteOutcome.WRITE_OUTCOME_NOT_APPLIED,
                "use another node, or run `holdfast doctor` if this lasts: the node is starting",
                retryAfter,
                Map.of());
    }

    public static Refusal awaitsActivation(String why) {
        return new Refusal(
                ErrorReason.ERROR_REASON_OVERLOADED,
                WriteOutcome.WRITE_OUTCOME_NOT_APPLIED,
                "use fewer partitions at the same time, or add nodes: " + why,
                Duration.ofSeconds(1),
                Map.of(AWAITS_ACTIVATION, "true"));
    }

    public static Refusal stopping() {
        return later(
                ErrorReason.ERROR_REASON_UNAVAILABLE, "use another node: this one is stopping", Duration.ofMillis(100));
    }

    /** The reason is UNAVAILABLE, because all clients repeat such a call. They send a new token if they have one, and are refused otherwise. */
    public static Refusal loginExpired(String user) {
        return new Refusal(
                ErrorReason.ERROR_REASON_UNAVAILABLE,
                WriteOutcome.WRITE_OUTCOME_NOT_APPLIED,
                "call again with new credentials: the token or key of user '" + user + "' has expired",
                Duration.ZERO,
                Map.of(LOGIN_EXPIRED, "true"));
    }

    /** A copied checkpoint has replaced the state before the result of a proposal was known. */
    public static Refusal replacedMeanwhile() {
        return new Refusal(
                ErrorReason.ERROR_REASON_UNAVAILABLE,
                WriteOutcome.WRITE_OUTCOME_UNKNOWN,
                "try again: the replica was replaced meanwhile",
                null,
                Map.of());
    }

    /** The same refusal, for a caller whose earlier requests may have had an effect, or may still have one. */
    public Refusal withUnknownOutcome() {
        return new Refusal(reason, WriteOutcome.WRITE_OUTCOME_UNKNOWN, message(), retryAfter, facts);
    }

    public Cure cure() {
        return Cure.of(reason, facts);
    }

    /**
     * The cure for a client of another broker's protocol. It can also retry if the refusal is about something that the gateway has looked
     * up or chosen, because the gateway does that again. And only a retry tells it what became of a request whose outcome is unknown.
     */
    public Cure gatewayCure() {
        if (cure() != Cure.NOBODY) {
            return cure();
        }
        return switch (reason) {
            case ERROR_REASON_KEYS_MOVED,
                    ERROR_REASON_VERSION_MISMATCH,
                    ERROR_REASON_MEMBER_FENCED,
                    ERROR_REASON_OWNERSHIP_LOST,
                    ERROR_REASON_GROUP_EXISTS,
                    ERROR_REASON_NODE_NOT_FOUND -> Cure.RETRY;
            case ERROR_REASON_INTERNAL -> Cure.NOBODY;
            default -> outcome == WriteOutcome.WRITE_OUTCOME_UNKNOWN ? Cure.RETRY : Cure.NOBODY;
        };
    }

    /** Whether no leader has answered. One that is busy, is behind or waits for the tier has. */
    public boolean isUnanswered() {
        return switch (cure()) {
            case WAITING -> !isOfTier();
            case RETRY -> reason == ErrorReason.ERROR_REASON_DEADLINE_EXPIRED;
            case NEW_LOGIN, NOBODY -> false;
        };
    }

    /**
     * Whether the same request, with the same login, can succeed later. Only {@link #outcome} says whether it may have taken effect already.
     *
     * @param also further reasons that are temporary for the caller
     */
    public boolean isTemporary(ErrorReason... also) {
        return switch (cure()) {
            case WAITING, RETRY -> true;
            case NEW_LOGIN -> false;
            case NOBODY -> List.of(also).contains(reason);
        };
    }

    public ErrorReason reason() {
        return reason;
    }

    public WriteOutcome outcome() {
        return outcome;
    }

    public @Nullable Duration retryAfter() {
        return retryAfter;
    }

    public Map<String, String> facts() {
        return facts;
    }

    public String message() {
        String message = getMessage();
        return message == null ? reason.name() : message;
    }

    /** @param what such as "topic 'orders'" */
    public static Refusal readOnly(String what) {
        return of(
                ErrorReason.ERROR_REASON_TOPIC_READ_ONLY,
                "use the cluster of its source, or run holdfast mirror promote: " + what + " is a read-only mirror");
    }

    /** UNAVAILABLE, for a read that the store of the tier cannot serve now. */
    public static Refusal storeFails(String message, Duration retryAfter) {
        return new Refusal(
                ErrorReason.ERROR_REASON_UNAVAILABLE,
                WriteOutcome.WRITE_OUTCOME_NOT_APPLIED,
                message,
                retryAfter,
                Map.of(TIER, STORE_FAILS));
    }

    /** UNAVAILABLE, for a read whose download from the tier is under way. See {@link #awaited} and {@link #precedence}. */
    public static Refusal downloading(CompletableFuture<Void> awaited, Duration precedence) {
        return new Refusal(
                ErrorReason.ERROR_REASON_UNAVAILABLE,
                WriteOutcome.WRITE_OUTCOME_NOT_APPLIED,
                "try again: the store of the tier has not sent these records yet",
                Duration.ofMillis(100),
                precedence.toMillis() > 0
                        ? Map.of(TIER, DOWNLOADING, PRECEDENCE_MS, Long.toString(precedence.toMillis()))
                        : Map.of(TIER, DOWNLOADING),
                awaited);
    }

    /** Whether only records in the tier are refused. The node and the local records of the partition are available. */
    public boolean isOfTier() {
        return facts.containsKey(TIER);
    }

    public boolean isDownloading() {
        return DOWNLOADING.equals(facts.get(TIER));
    }

    /**
     * Completes when a refused read should be repeated: after its download, or when its {@link #precedence} ends. Another node does not
     * report the end of its download, so it is asked again soon. Otherwise like {@link #awaited}. Null if no download is under way.
     */
    public @Nullable CompletableFuture<Void> download() {
        if (!isDownloading()) {
            return null;
        }
        if (awaited == null) {
            return new CompletableFuture<Void>().completeOnTimeout(null, ASK_AGAIN_MS, TimeUnit.MILLISECONDS);
        }
        long millis = precedence().toMillis();
        return millis == 0 ? awaited.copy() : awaited.copy().completeOnTimeout(null, millis, TimeUnit.MILLISECONDS);
    }

    /**
     * How long a reader of several partitions should wait for this download before it continues with the others. It is zero, unless an
     * earlier download of these bytes has left the memory before its reader came back.
     */
    public Duration precedence() {
        return Duration.ofMillis(Long.parseLong(facts.getOrDefault(PRECEDENCE_MS, "0")));
    }

    /**
     * If a failure comes from {@link #downloading}: completes, on a thread that must not be kept, when the read should be repeated. It never
     * fails, and the caller may complete it. Null for any other failure.
     */
    public static @Nullable CompletableFuture<Void> awaited(Throwable failure) {
        return FutureFailures.of(failure) instanceof Refusal refusal && refusal.awaited != null
                ? refusal.awaited.copy()
                : null;
    }
}
