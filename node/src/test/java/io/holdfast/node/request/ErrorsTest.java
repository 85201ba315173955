package io.holdfast.node.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Refusal.Cure;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.WriteOutcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

/** What gRPC clients and proxies make of our failures. */
class ErrorsTest {
    private static final Pattern EXPLAINED =
            Pattern.compile("^\\| (?<reason>[A-Z_]+) \\| (?<code>[A-Z_]+) \\| .+ \\|$");

    private static Refusal refusal(ErrorReason reason, WriteOutcome outcome) {
        return new Refusal(reason, outcome, "why", Duration.ofMillis(70), Map.of("leader_node", "3"));
    }

    /** Envoy and the retry policies of gRPC clients repeat calls with these codes, if they are configured to. */
    @ParameterizedTest
    @EnumSource(
            value = ErrorReason.class,
            mode = Mode.EXCLUDE,
            names = {"UNRECOGNIZED"})
    void shouldGiveNobodyAReasonToRepeatAWriteThatMayBeStored(ErrorReason reason) {
        StatusRuntimeException status = Errors.status(refusal(reason, WriteOutcome.WRITE_OUTCOME_UNKNOWN));

        assertThat(status.getStatus().getCode()).isEqualTo(Status.Code.UNKNOWN);
        assertThat(Errors.refusal(status).reason()).isEqualTo(reason);
        assertThat(Errors.refusal(status).outcome()).isEqualTo(WriteOutcome.WRITE_OUTCOME_UNKNOWN);
    }

    @Test
    void shouldNotAdviseToSendAWriteAgainThatMayBeStored() {
        assertThat(Refusal.notLeader(WriteOutcome.WRITE_OUTCOME_UNKNOWN, 2, "b:7400")
                        .message())
                .contains("check what is stored")
                .doesNotContain("send it");
        assertThat(Refusal.notLeader(WriteOutcome.WRITE_OUTCOME_NOT_APPLIED, 2, "b:7400")
                        .message())
                .contains("send it to node 2");
    }

    /** The clients for Python, Node.js and Go end a worker at a refusal without a time to wait. */
    @ParameterizedTest
    @EnumSource(value = ErrorReason.class, mode = Mode.EXCLUDE, names = "UNRECOGNIZED")
    void shouldNameATimeToWaitExactlyIfSomebodyCanCureTheRefusal(ErrorReason reason) {
        Refusal refusal = Refusal.of(reason, "why");
        boolean isCurable = refusal.cure() != Cure.NOBODY;

        assertThat(Errors.refusal(Errors.status(refusal)).retryAfter() != null).isEqualTo(isCurable);
        assertThat(Errors.item(refusal).hasRetryAfter()).isEqualTo(isCurable);
    }

    @Test
    void shouldKeepTheCureFromNodeToNode() {
        Map<Refusal, Cure> cures = Map.of(
                Refusal.stopping(), Cure.WAITING,
                Refusal.awaitsActivation("why"), Cure.RETRY,
                Refusal.loginExpired("ann"), Cure.NEW_LOGIN,
                Refusal.invalid("why"), Cure.NOBODY);

        cures.forEach((refusal, cure) -> {
            assertThat(Errors.refusal(Errors.status(refusal)).cure()).isEqualTo(cure);
            assertThat(Errors.refusal(Errors.item(refusal)).cure()).isEqualTo(cure);
        });
    }

    @Test
    void shouldNotTakeATimeoutForAFaultOfTheNode() {
        Refusal refusal = Errors.refusal(new TimeoutException());

        assertThat(refusal.reason()).isEqualTo(ErrorReason.ERROR_REASON_DEADLINE_EXPIRED);
        assertThat(refusal.outcome()).isEqualTo(WriteOutcome.WRITE_OUTCOME_UNKNOWN);
    }

    @Test
    void shouldSayUnavailableOfWhatWasCertainlyNotWritten() {
        Refusal refusal = refusal(ErrorReason.ERROR_REASON_UNAVAILABLE, WriteOutcome.WRITE_OUTCOME_NOT_APPLIED);

        assertThat(Errors.status(refusal).getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    }

    @Test
    void shouldSayWhichItemsCanBeRepeated() {
        assertThat(Errors.item(new TimeoutException()).hasRetryAfter()).isTrue();
        assertThat(Errors.item(Refusal.replacedMeanwhile()).hasRetryAfter()).isTrue();
        assertThat(Errors.item(refusal(ErrorReason.ERROR_REASON_NOT_LEADER, WriteOutcome.WRITE_OUTCOME_UNKNOWN))
                        .getRetryAfter()
                        .getNanos())
                .isEqualTo(70_000_000);
        assertThat(Errors.item(Refusal.of(ErrorReason.ERROR_REASON_LEASE_LOST, "why")
                                .withUnknownOutcome())
                        .hasRetryAfter())
                .isFalse();
    }

    @Test
    void shouldLetReadsBeRepeated() {
        StatusRuntimeException broken =
                Status.UNAVAILABLE.withDescription("io exception").asRuntimeException();

        assertThat(Errors.readStatus(broken).getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(Errors.status(new CompletionException(broken)).getStatus().getCode())
                .as("of a write that another node did not answer")
                .isEqualTo(Status.Code.UNKNOWN);
    }

    @Test
    void shouldBeExplainedInTheDocumentation() throws IOException {
        Map<String, String> explained = new HashMap<>();
        for (String line : Files.readAllLines(Path.of("..", "docs", "reference/errors.md"))) {
            Matcher row = EXPLAINED.matcher(line);
            if (row.find()) {
                explained.put(row.group("reason"), row.group("code"));
            }
        }

        Map<String, String> given = new HashMap<>();
        for (ErrorReason reason : ErrorReason.values()) {
            if (reason != ErrorReason.UNRECOGNIZED && reason != ErrorReason.ERROR_REASON_UNSPECIFIED) {
                StatusRuntimeException status = Errors.status(refusal(reason, WriteOutcome.WRITE_OUTCOME_NOT_APPLIED));
                given.put(
                        reason.name().substring("ERROR_REASON_".length()),
                        status.getStatus().getCode().name());
            }
        }
        assertThat(explained).containsExactlyInAnyOrderEntriesOf(given);
    }

    @Test
    void shouldPassOnWhatAnotherNodeSaid() {
        Refusal before = refusal(ErrorReason.ERROR_REASON_QUOTA_EXCEEDED, WriteOutcome.WRITE_OUTCOME_NOT_APPLIED);

        Refusal after = Errors.refusal(Errors.status(before));

        assertThat(after.reason()).isEqualTo(before.reason());
        assertThat(after.outcome()).isEqualTo(before.outcome());
        assertThat(after.message()).isEqualTo(before.message());
        assertThat(after.retryAfter()).isEqualTo(before.retryAfter());
        assertThat(after.facts()).containsAllEntriesOf(before.facts());
    }
}
