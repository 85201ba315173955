package io.holdfast.consensus.engine.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Elections after the leader n1 has failed. They end without a wait for an election timeout, also if members stand against each other. */
class ElectionsTest {
    private final ScriptedWorld world = new ScriptedWorld(new Rules());

    @BeforeEach
    void electN1() {
        world.elect("n1");
    }

    @Test
    void shouldRepeatASplitVoteSoon() {
        world.cutOff = "n1";
        member("n2").stand(world.now);
        member("n3").stand(world.now);
        world.settle();
        assertThat(member("n2").leader()).isNull();

        waitForTrials();

        assertThat(member("n3").leader()).isEqualTo("n2");
    }

    @Test
    void shouldWaitForAThirdVoteIfNoLeaderHasFailed() {
        restart("n2");
        restart("n3");
        world.arrives = message -> !(message instanceof Message.Vote); // a slow disk holds the votes back
        member("n2").stand(world.now);
        member("n3").stand(world.now);
        world.settle();

        waitForTrials();

        assertThat(member("n2").role()).isEqualTo(Member.Role.CANDIDATE);
    }

    @Test
    void shouldStandSoonAfterRefusingAShorterLog() {
        world.cutOff = "n2";
        member("n1").propose(ByteBuffer.allocate(8));
        world.settle();
        world.cutOff = "n1";
        world.elect("n2");
        assertThat(member("n2").leader()).isNull();

        waitForTrials();

        assertThat(member("n2").leader()).isEqualTo("n3");
    }

    @Test
    void shouldNotCancelAnElectionThatIsUnderWay() {
        world.cutOff = "n1";
        world.arrives = message -> !(message instanceof Message.Vote);
        world.elect("n2");
        long term = member("n2").term();

        member("n2").standUnlessElecting(world.now + world.timing.electionMin());
        member("n3").standUnlessElecting(world.now);

        assertThat(member("n2").term()).isEqualTo(term);
        assertThat(member("n3").term()).isEqualTo(term);
        member("n3").standUnlessElecting(world.now + world.timing.electionMin());
        assertThat(member("n3").term()).as("the votes were lost").isEqualTo(term + 1);
    }

    @Test
    void shouldRepeatARequestForVotesThatWasLost() {
        world.cutOff = "n1";
        world.arrives = message -> !(message instanceof Message.VoteRequest);
        world.elect("n2");
        long term = member("n2").term();
        world.arrives = message -> true;

        waitForTrials();

        assertThat(member("n3").leader()).isEqualTo("n2");
        assertThat(member("n3").term()).isEqualTo(term);
    }

    @Test
    void shouldNotStandAgainstAKnownLeader() {
        member("n2").standUnlessElecting(world.now);
        world.settle();

        assertThat(member("n2").leader()).isEqualTo("n1");
    }

    @Test
    void shouldRepeatTrialsMoreRarelyWhileNobodyAnswers() {
        // The repetitions of a request within one trial are the same object.
        Set<Message> requests = Collections.newSetFromMap(new IdentityHashMap<>());
        world.cutOff = "n1";
        world.arrives = message -> {
            if (message instanceof Message.VoteRequest) {
                requests.add(message);
            }
            return false;
        };
        member("n2").leaderGone(0, world.now);

        for (long end = world.now + 40 * world.timing.retry(); world.now < end; world.now++) {
            member("n2").tick(world.now);
            world.settle();
        }

        assertThat(requests).hasSizeBetween(6, 12);
    }

    @Test
    void shouldVoteButNotLeadWhileItMayNot() {
        member("n1").setMayLead(false, world.now);
        assertThat(member("n1").role()).isEqualTo(Member.Role.FOLLOWER);

        member("n1").stand(world.now);
        world.now += 2 * world.timing.electionMax();
        member("n1").tick(world.now);
        assertThat(member("n1").role()).isEqualTo(Member.Role.FOLLOWER);

        world.cutOff = "n3";
        member("n2").stand(world.now);
        world.settle();
        assertThat(member("n1").leader()).isEqualTo("n2");
    }

    @Test
    void shouldWaitForSlowVotesAsLongAsItsGraceLasts() {
        long graceMs = 10 * world.timing.electionMax();
        world.arrives = message -> !(message instanceof Message.Vote);
        member("n2").setGraceMs(graceMs);
        member("n2").stand(world.now);
        world.settle();

        world.now += graceMs;
        member("n2").tick(world.now);
        assertThat(member("n2").role()).isEqualTo(Member.Role.CANDIDATE);

        member("n2").setGraceMs(0);
        member("n2").tick(world.now);
        assertThat(member("n2").role()).isEqualTo(Member.Role.TRIAL);
    }

    private void waitForTrials() {
        world.now += 2 * world.timing.retry();
        assertThat(2 * world.timing.retry()).isLessThan(world.timing.electionMin());
        member("n2").tick(world.now);
        member("n3").tick(world.now);
        world.settle();
    }

    private void restart(String name) {
        world.node(name).crash();
        world.node(name).boot();
    }

    private Member member(String name) {
        return world.node(name).member();
    }
}
