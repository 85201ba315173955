package io.holdfast.consensus.engine.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Test;

/** Breaks the rules of Raft one by one, and expects the simulation to notice. So it can find such errors. {@link EarlierTermTest} does the
 * same with the one rule whose breach random schedules hardly ever reveal. */
class RulesTest {
    private static final int WORLDS_MAX = Integer.getInteger("holdfast.seeds", 300);

    private static void shouldNotice(Rules broken) {
        shouldNotice(broken, true, 1);
    }

    /** @param firstSeed saves time if it is known to show the breach */
    private static void shouldNotice(Rules broken, boolean isFlushedFirst, int firstSeed) {
        for (int seed = firstSeed; seed < firstSeed + WORLDS_MAX; seed++) {
            try {
                new World(seed, broken, isFlushedFirst).run(60_000);
            } catch (RuntimeException e) {
                System.out.println("noticed in world " + seed + ": " + e);
                return;
            }
        }
        assertThat(WORLDS_MAX).as("worlds in which nothing was noticed").isZero();
    }

    @Test
    void shouldNoticeSeveralVotesInATerm() {
        shouldNotice(new Rules() {
            @Override
            boolean isFree(String votedFor, String candidate) {
                return true;
            }
        });
    }

    @Test
    void shouldNoticeVotesForCandidatesThatLackEntries() {
        shouldNotice(new Rules() {
            @Override
            boolean isUpToDate(Message.VoteRequest candidate, long lastIndex, long lastTerm) {
                return true;
            }
        });
    }

    @Test
    void shouldNoticeEntriesAfterOtherEntries() {
        shouldNotice(new Rules() {
            @Override
            boolean isSameEntry(long ownTerm, long leadersTerm) {
                return true;
            }
        });
    }

    @Test
    void shouldNoticeAMajorityOfOnlyTheNewMembers() {
        shouldNotice(new Rules() {
            @Override
            boolean isMajority(Members members, Predicate<String> agrees) {
                return members.settled().isMajority(agrees);
            }

            @Override
            long majorityHas(Members members, ToLongFunction<String> index) {
                return members.settled().majorityHas(index);
            }
        });
    }

    @Test
    void shouldNoticeAcknowledgementsBeforeTheFlush() {
        shouldNotice(new Rules() {
            @Override
            long acknowledged(long written, long flushed) {
                return written;
            }
        });
    }

    @Test
    void shouldNoticeAnswersBeforeTheFlush() {
        shouldNotice(new Rules(), false, 109);
    }

    @Test
    void shouldNoticeChangesOfMembersThatOverlap() {
        shouldNotice(new Rules() {
            @Override
            boolean mayChange(long membersIndex, long commit) {
                return true;
            }
        });
    }

    @Test
    void shouldNoticeNewReplicasThatTakePartAtOnce() {
        shouldNotice(new Rules() {
            @Override
            boolean takesPart(Members known) {
                return true;
            }
        });
    }

    @Test
    void shouldNoticeReadsThatNoMajorityHasConfirmed() {
        shouldNotice(new Rules() {
            @Override
            boolean isConfirmed(long round, long confirmedRound) {
                return true;
            }
        });
    }
}
