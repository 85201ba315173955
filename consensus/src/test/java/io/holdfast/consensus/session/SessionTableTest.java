package io.holdfast.consensus.session;

import static io.holdfast.consensus.session.Steps.claim;
import static io.holdfast.consensus.session.Steps.receipt;
import static io.holdfast.consensus.session.Steps.will;
import static io.holdfast.internal.v1.SessionVerdict.SESSION_VERDICT_DONE;
import static io.holdfast.internal.v1.SessionVerdict.SESSION_VERDICT_EXISTS;
import static io.holdfast.internal.v1.SessionVerdict.SESSION_VERDICT_FENCED;
import static io.holdfast.internal.v1.SessionVerdict.SESSION_VERDICT_HELD;
import static io.holdfast.internal.v1.SessionVerdict.SESSION_VERDICT_LOST;
import static io.holdfast.internal.v1.SessionVerdict.SESSION_VERDICT_NOT_FOUND;
import static io.holdfast.internal.v1.SessionVerdict.SESSION_VERDICT_OTHER_USER;
import static io.holdfast.internal.v1.SessionVerdict.SESSION_VERDICT_OUTBOX_FULL;
import static io.holdfast.internal.v1.SessionVerdict.SESSION_VERDICT_SESSION_FULL;
import static io.holdfast.internal.v1.SessionVerdict.SESSION_VERDICT_SHARD_FULL;
import static io.holdfast.internal.v1.SessionVerdict.SESSION_VERDICT_USER_FULL;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Timestamps;
import io.holdfast.consensus.component.Recovery;
import io.holdfast.internal.v1.ReadSessionsRequest;
import io.holdfast.internal.v1.ReadSessionsResponse;
import io.holdfast.internal.v1.SessionAnswer;
import io.holdfast.internal.v1.SessionClaim;
import io.holdfast.internal.v1.SessionClose;
import io.holdfast.internal.v1.SessionMessage;
import io.holdfast.internal.v1.SessionOperation;
import io.holdfast.internal.v1.SessionQuota;
import io.holdfast.internal.v1.SessionRestore;
import io.holdfast.internal.v1.SessionRow;
import io.holdfast.internal.v1.SessionSave;
import io.holdfast.internal.v1.SessionStep;
import io.holdfast.internal.v1.SessionStepResult;
import io.holdfast.internal.v1.SessionVerdict;
import io.holdfast.internal.v1.StoredWill;
import io.holdfast.internal.v1.SubscriptionPage;
import io.holdfast.v1.ListSessionsRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class SessionTableTest {
    private final SessionTable table = new SessionTable();
    private long nowMs = 1_000_000;
    private SessionQuota quota = Steps.ROOMY;
    private long batches;
    private final long first = apply(Steps.join(1)).getNumber();
    private final long second = apply(Steps.join(2)).getNumber();

    @Test
    void shouldResumeWhatTheLastConnectionHasSaved() {
        long epoch = connect(first, claim(60)).getEpoch();
        run(first, Steps.of("a", epoch).setSave(save(3, 0)));
        run(first, Steps.of("a", epoch).setSave(save(0, 5)));
        close(first, epoch, false, 60);

        SessionAnswer resumed = connect(second, claim(60));

        assertThat(resumed.getExisted()).isTrue();
        assertThat(resumed.getEpoch()).isGreaterThan(epoch);
        assertThat(row().getSubscriptions().size()).isEqualTo(3);
        assertThat(row().getProgress().size()).isEqualTo(5);
        assertThat(connect(first, claim(60).setCleanStart(true).setForce(true)).getExisted())
                .isFalse();
        assertThat(row().getSubscriptions()).isEmpty();
    }

    @Test
    void shouldKeepSessionsButNoConnectionsOrPacketIdsInARecovery() {
        long epoch = connect(first, claim(60)).getEpoch();
        receive(epoch, 7);

        table.recovered(new Recovery(1), nowMs);

        assertThat(table.owners()).isEmpty();
        assertThat(row().getReceivedList()).isEmpty();
        assertThat(waiting()).hasSize(1);
        SessionAnswer resumed = connect(apply(Steps.join(1)).getNumber(), claim(60));
        assertThat(resumed.getExisted()).isTrue();
        assertThat(resumed.getEpoch()).isGreaterThan(epoch + 1_000_000_000);
    }

    @Test
    void shouldResumeARestoredSessionOnlyWithAllItsPages() {
        assertThat(List.of(restorePage(1), restorePage(3)))
                .containsExactly(SESSION_VERDICT_DONE, SESSION_VERDICT_FENCED);
        SessionAnswer early = connect(first, claim(60));
        assertThat(early.getExisted()).isFalse();
        close(first, early.getEpoch(), false, 0);

        assertThat(List.of(restorePage(1), restorePage(1), restorePage(2), restorePage(3)))
                .containsOnly(SESSION_VERDICT_DONE);

        assertThat(connect(first, claim(60)).getExisted()).isTrue();
        assertThat(row().getPagesList()).map(SubscriptionPage::getNumber).containsExactly(1, 2, 3);
    }

    /** One of three. */
    private SessionVerdict restorePage(int number) {
        SessionRow.Builder part = SessionRow.newBuilder()
                .setClientId("a")
                .setExpirySeconds(60)
                .addPages(SubscriptionPage.newBuilder().setNumber(number).setCount(1))
                .setMissingPages(3 - number);
        return apply(SessionStep.newBuilder()
                        .setRestore(SessionRestore.newBuilder()
                                .setRow(part)
                                .setQuota(quota)
                                .setContinues(number > 1))
                        .build())
                .getVerdict();
    }

    @Test
    void shouldNameTheConnectionThatHasTheSessionUnlessTheClaimIsForced() {
        long epoch = connect(first, claim(60)).getEpoch();

        SessionAnswer held = connect(second, claim(60));

        assertThat(held.getVerdict()).isEqualTo(SESSION_VERDICT_HELD);
        assertThat(held.getNode()).isEqualTo(1);
        assertThat(held.getEpoch()).isEqualTo(epoch);
        assertThat(connect(second, claim(60).setForce(true)).getExisted()).isTrue();
    }

    @Test
    void shouldLetAnOlderEpochDoNothing() {
        long old = connect(first, claim(60).setWill(will("w", "old", 5))).getEpoch();
        connect(first, claim(60).setForce(true).setWill(will("w", "new", 0)));
        List<Object> before = Steps.contents(table);

        assertThat(List.of(
                        run(first, Steps.of("a", old).setSave(save(1, 1))),
                        run(first, Steps.of("a", old).setReceive(receipt(1, "s", "v"))),
                        run(first, Steps.of("a", old).setRelease(1)),
                        close(first, old, true, 0)))
                .allMatch(answer -> answer.getVerdict() == SESSION_VERDICT_FENCED);
        assertThat(Steps.contents(table)).isEqualTo(before);
        assertThat(waiting()).isEmpty();
    }

    @Test
    void shouldKeepASessionForItsUser() {
        connect(first, claim(60).setUser("ann").setWill(will("w", "gone", 0)));

        assertThat(connect(second, claim(60).setUser("bob").setCleanStart(true).setForce(true))
                        .getVerdict())
                .isEqualTo(SESSION_VERDICT_OTHER_USER);
        assertThat(row().getOwner()).isEqualTo(first);
        assertThat(waiting()).isEmpty();
        assertThat(connect(second, claim(60).setAnyUser(true).setForce(true)).getExisted())
                .isTrue();
        assertThat(connect(first, claim(60).setUser("bob").setForce(true)).getExisted())
                .as("the session had no user")
                .isTrue();
    }

    @Test
    void shouldEndASessionAtItsExpiryWithoutASweep() {
        close(first, connect(first, claim(1)).getEpoch(), false, 3);
        nowMs += 2999;
        SessionAnswer inTime = connect(first, claim(3));
        close(first, inTime.getEpoch(), false, 3);
        nowMs += 3000;

        assertThat(inTime.getExisted()).isTrue();
        assertThat(connect(first, claim(3)).getExisted()).isFalse();
    }

    @Test
    void shouldKeepNothingOfASessionThatEndsWithItsConnection() {
        connect(first, claim(0));
        SessionAnswer taken = connect(second, claim(0).setForce(true));
        close(second, taken.getEpoch(), false, 0);

        assertThat(taken.getExisted()).isFalse();
        assertThat(table.sessionBytes()).isZero();
    }

    @Test
    void shouldNeedNoLeaderUntilTheNextDeadline() {
        connect(first, claim(SessionTimes.NEVER_SECONDS));
        run(first, Steps.of("b", 0).setClaim(claim(SessionTimes.NEVER_SECONDS - 1)));
        assertThat(table.wakeMs()).isZero();

        lose(first);
        lose(second);

        assertThat(table.wakeMs()).isEqualTo(nowMs + (SessionTimes.NEVER_SECONDS - 1) * 1000);
        nowMs = table.wakeMs();
        sweep();
        assertThat(table.sessionCount()).isEqualTo(1);
        assertThat(table.wakeMs()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void shouldPublishTheWillOfALostOwnerOnceAfterItsDelay() {
        long epoch = connect(first, claim(60).setWill(will("w", "gone", 3))).getEpoch();
        lose(first);
        nowMs += 2999;
        sweep();
        assertThat(waiting()).isEmpty();

        nowMs += 1;
        sweep();
        SessionMessage published = table.outbox.waiting().iterator().next().getMessage();
        assertThat(Timestamps.toMillis(published.getRecord().getEventTime())).isEqualTo(nowMs);
        assertThat(published.getEpoch()).isEqualTo(epoch);
        nowMs += 60_000;
        sweep();

        assertThat(waiting()).containsExactly("gone");
        assertThat(table.sessionCount()).isZero();
        assertThat(apply(Steps.batch(first, 99, quota, Steps.of("a", 0).setClaim(claim(1))))
                        .getVerdict())
                .isEqualTo(SESSION_VERDICT_LOST);
    }

    @Test
    void shouldPublishAWillEarlyOnlyIfItsSessionEnds() {
        close(first, connect(first, claim(60).setWill(will("w", "resumed", 5))).getEpoch(), true, 60);
        close(first, connect(first, claim(60).setWill(will("w", "polite", 0))).getEpoch(), false, 60);
        close(first, connect(first, claim(60).setWill(will("w", "cleaned", 5))).getEpoch(), true, 60);
        SessionAnswer clean = connect(first, claim(60).setCleanStart(true).setWill(will("w", "expired", 5)));
        close(first, clean.getEpoch(), true, 1);
        nowMs += 1000;
        sweep();

        assertThat(waiting()).containsExactly("cleaned", "expired");
        assertThat(clean.getMessage())
                .isEqualTo(table.outbox.waiting().iterator().next().getNumber());
    }

    @Test
    void shouldAnswerARepeatedBatchAgainAndIgnoreALateOne() {
        long epoch = connect(first, claim(60)).getEpoch();
        SessionStep receive =
                Steps.batch(first, ++batches, quota, Steps.of("a", epoch).setReceive(receipt(1, "s", "once")));
        assertThat(apply(receive)).isEqualTo(apply(receive));

        assertThat(run(first, Steps.of("a", epoch).setRelease(1)).getExisted()).isTrue();

        assertThat(apply(receive).getVerdict()).isEqualTo(SESSION_VERDICT_FENCED);
        assertThat(run(first, Steps.of("a", epoch).setRelease(1)).getExisted()).isFalse();
        assertThat(waiting()).containsExactly("once");
    }

    @Test
    void shouldLetOnlyExistingSessionsContinueInAFullShard() {
        long epoch = connect(first, claim(60)).getEpoch();
        run(first, Steps.of("a", epoch).setSave(save(200, 0)));
        quota = quota.toBuilder().setBytes(table.sessionBytes()).build();

        assertThat(run(first, Steps.of("b", 0).setClaim(claim(60))).getVerdict())
                .isEqualTo(SESSION_VERDICT_SHARD_FULL);
        assertThat(run(first, Steps.of("a", epoch).setSave(save(201, 0))).getVerdict())
                .isEqualTo(SESSION_VERDICT_SHARD_FULL);
        assertThat(run(first, Steps.of("a", epoch).setSave(save(0, 500))).getVerdict())
                .isEqualTo(SESSION_VERDICT_SHARD_FULL);
        assertThat(run(first, Steps.of("a", epoch).setSave(save(0, 50))).getVerdict())
                .isEqualTo(SESSION_VERDICT_DONE);
        assertThat(connect(second, claim(60).setForce(true)).getExisted()).isTrue();
    }

    @Test
    void shouldNotExportThePacketIdOfAMessageInTheOutbox() {
        long epoch = connect(first, claim(60)).getEpoch();
        receive(epoch, 1);
        close(first, epoch, false, 60);

        SessionRow exported = new SessionReads(table, nowMs)
                .read(ReadSessionsRequest.newBuilder().setExportAfter("").build())
                .getRows(0);

        assertThat(row().getReceivedList()).hasSize(1);
        assertThat(exported.getReceivedList()).isEmpty();
    }

    @Test
    void shouldBoundTheOutboxAndThePacketIdsOfASession() {
        quota = quota.toBuilder().setOutboxBytes(1).build();
        long epoch = connect(first, claim(60)).getEpoch();
        assertThat(receive(epoch, 1)).isEqualTo(SESSION_VERDICT_DONE);
        assertThat(receive(epoch, 2)).isEqualTo(SESSION_VERDICT_OUTBOX_FULL);
        assertThat(receive(epoch, 1)).as("a duplicate").isEqualTo(SESSION_VERDICT_DONE);

        quota = Steps.ROOMY;
        assertThat(receive(epoch, 3)).as("it would overtake the refused one").isEqualTo(SESSION_VERDICT_OUTBOX_FULL);
        epoch = connect(first, claim(60).setForce(true)).getEpoch();
        for (int id = 2; id <= SessionRules.RECEIVED_MAX; id++) {
            receive(epoch, id);
        }

        assertThat(receive(epoch, 5000)).isEqualTo(SESSION_VERDICT_SESSION_FULL);
        assertThat(table.outboxCount()).isEqualTo(SessionRules.RECEIVED_MAX);
    }

    @Test
    void shouldTakeMessagesWhileManyWillsWait() {
        quota = quota.toBuilder().setOutboxBytes(1).build();
        close(first, connect(first, claim(60).setWill(will("w", "gone", 0))).getEpoch(), true, 60);

        assertThat(receive(connect(first, claim(60)).getEpoch(), 1)).isEqualTo(SESSION_VERDICT_DONE);
        assertThat(waiting()).containsExactly("gone", "v1");
    }

    @Test
    void shouldLeaveRoomForTheWillsOfOtherUsers() {
        quota = quota.toBuilder()
                .setBytes(20_000)
                .setOutboxBytes(20_000)
                .setCountsWillsOfUsers(true)
                .build();
        SessionVerdict verdict = SESSION_VERDICT_DONE;
        while (verdict == SESSION_VERDICT_DONE) { // each connection ends the one before it
            verdict = claimWithWill("ann");
        }

        assertThat(verdict).isEqualTo(SESSION_VERDICT_USER_FULL);
        assertThat(claimWithWill("bob")).isEqualTo(SESSION_VERDICT_DONE);
    }

    private SessionVerdict claimWithWill(String user) {
        StoredWill.Builder will = will("w", "gone", 0);
        will.getMessageBuilder().setWillUser(user);
        return run(
                        first,
                        Steps.of(user, 0)
                                .setClaim(claim(60).setForce(true).setUser(user).setWill(will)))
                .getVerdict();
    }

    @Test
    void shouldLeaveRoomForOtherUsers() {
        quota = quota.toBuilder().setBytes(100_000).build();
        long epoch = connect(first, claim(60).setUser("ann")).getEpoch();
        SessionVerdict verdict = SESSION_VERDICT_DONE;
        for (int i = 0; verdict == SESSION_VERDICT_DONE; i++) {
            verdict = run(first, Steps.of("ann" + i, 0).setClaim(claim(60).setUser("ann")))
                    .getVerdict();
        }

        assertThat(verdict).isEqualTo(SESSION_VERDICT_USER_FULL);
        assertThat(run(first, Steps.of("a", epoch).setSave(save(1, 0))).getVerdict())
                .isEqualTo(SESSION_VERDICT_USER_FULL);
        assertThat(run(first, Steps.of("a", epoch).setSave(save(0, 20_000))).getVerdict())
                .isEqualTo(SESSION_VERDICT_USER_FULL);
        assertThat(run(first, Steps.of("a", epoch).setSave(save(0, 18_000))).getVerdict())
                .isEqualTo(SESSION_VERDICT_DONE);
        assertThat(connect(first, claim(60).setUser("ann").setForce(true)).getExisted())
                .isTrue();
        assertThat(run(first, Steps.of("b", 0).setClaim(claim(60).setUser("bob")))
                        .getVerdict())
                .isEqualTo(SESSION_VERDICT_DONE);

        lose(first);
        nowMs += 60_000;
        apply(SessionStep.newBuilder().setSweep(1_000).build());
        assertThat(connect(second, claim(60).setUser("ann")).getVerdict()).isEqualTo(SESSION_VERDICT_DONE);
    }

    @Test
    void shouldDeleteASessionWithoutItsWill() {
        connect(second, claim(60).setWill(will("w", "gone", 0)));
        SessionStep delete = SessionStep.newBuilder().setDelete("a").build();

        assertThat(apply(delete).getAnswers(0).getNode()).isEqualTo(2);
        assertThat(apply(delete).getVerdict()).isEqualTo(SESSION_VERDICT_NOT_FOUND);
        assertThat(waiting()).isEmpty();
    }

    @Test
    void shouldRestoreASessionAsAwayFromNowOn() {
        receive(connect(first, claim(60).setWill(will("w", "gone", 0))).getEpoch(), 7);
        SessionStep restore = SessionStep.newBuilder()
                .setRestore(SessionRestore.newBuilder().setRow(row()).setQuota(quota))
                .build();
        assertThat(apply(restore).getVerdict()).isEqualTo(SESSION_VERDICT_EXISTS);
        apply(SessionStep.newBuilder().setDelete("a").build());
        nowMs += 600_000;

        apply(restore);
        nowMs += 59_999;
        SessionAnswer resumed = connect(second, claim(60));

        assertThat(resumed.getExisted()).isTrue();
        assertThat(run(second, Steps.of("a", resumed.getEpoch()).setReceive(receipt(7, "s", "again")))
                        .getMessage())
                .isZero();
        assertThat(waiting()).containsExactly("v7");
    }

    @Test
    void shouldListEachMatchingSessionOnceInPages() {
        for (String id : List.of("a", "b", "b1", "b2", "b3", "b4", "c")) {
            run(first, Steps.of(id, 0).setClaim(claim(60).setUser(id.equals("b2") ? "bob" : "ann")));
        }
        ListSessionsRequest.Builder list = ListSessionsRequest.newBuilder()
                .setPageSize(2)
                .setClientIdPrefix("b")
                .setUser("ann");

        List<String> ids = new ArrayList<>();
        ReadSessionsResponse page;
        do {
            page = new SessionReads(table, nowMs)
                    .read(ReadSessionsRequest.newBuilder().setList(list).build());
            page.getSessionsList().forEach(session -> ids.add(session.getClientId()));
            list.setPageToken(page.getMoreAfter());
        } while (page.hasMoreAfter());

        assertThat(ids).containsExactly("b", "b1", "b3", "b4");
        assertThat(page.getConnectedCount()).isEqualTo(7);
    }

    private SessionAnswer connect(long owner, SessionClaim.Builder claim) {
        return run(owner, Steps.of("a", 0).setClaim(claim));
    }

    private SessionVerdict receive(long epoch, int packetId) {
        return run(first, Steps.of("a", epoch).setReceive(receipt(packetId, "s", "v" + packetId)))
                .getVerdict();
    }

    private SessionAnswer close(long owner, long epoch, boolean publishWill, long expirySeconds) {
        return run(
                owner,
                Steps.of("a", epoch)
                        .setClose(SessionClose.newBuilder()
                                .setPublishWill(publishWill)
                                .setExpirySeconds(expirySeconds)));
    }

    /** 0 leaves a part as it is. */
    private static SessionSave.Builder save(int subscriptionBytes, int progressBytes) {
        SessionSave.Builder save = SessionSave.newBuilder();
        if (subscriptionBytes > 0) {
            save.setSubscriptions(ByteString.copyFrom(new byte[subscriptionBytes]));
        }
        return progressBytes > 0 ? save.setProgress(ByteString.copyFrom(new byte[progressBytes])) : save;
    }

    private void lose(long owner) {
        apply(SessionStep.newBuilder().setLose(owner).build());
    }

    private void sweep() {
        apply(SessionStep.newBuilder().setSweep(10).build());
    }

    private SessionAnswer run(long owner, SessionOperation.Builder operation) {
        return apply(Steps.batch(owner, ++batches, quota, operation)).getAnswers(0);
    }

    private SessionStepResult apply(SessionStep step) {
        return Steps.apply(table, step, 1, nowMs).getResults(0);
    }

    private SessionRow row() {
        return Objects.requireNonNull(table.rows.get("a"));
    }

    private List<String> waiting() {
        return table.outbox.waiting().stream()
                .map(message -> message.getMessage().getRecord().getValue().toStringUtf8())
                .toList();
    }
}
