package io.holdfast.consensus.queue;

import static io.holdfast.consensus.queue.TestQueues.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import io.holdfast.internal.v1.RunPhase;
import io.holdfast.v1.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Members with credit ask, settle, stay away and leave at random, while entries are slow or lost and terms change. No record has two holders
 * or is lost, only deliveries count as such, and a single member gets the records in order.
 */
class StandingCreditSimulationTest {
    @Test
    void shouldKeepOrderLimitsAndCounts() {
        for (long seed : Seeds.many(300)) {
            try {
                new Run(new Random(seed)).go();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("replay with -Dholdfast.seed=" + seed, e);
            }
        }
    }

    private static final class Run {
        private final TestQueues queues = new TestQueues();
        private final FakePartition partition = queues.partition;
        private final QueueCoordinator coordinator = queues.coordinator;
        private final Random random;
        private final List<Member> members = new ArrayList<>();
        /** The offsets that are held or accepted. */
        private final BitSet taken = new BitSet();

        private final Map<Long, Integer> deliveries = new HashMap<>();

        Run(Random random) {
            this.random = random;
            queues.inFlightMax = 1 + random.nextInt(20) + 100 * random.nextInt(2);
            for (int i = random.nextInt(3); i >= 0; i--) {
                members.add(new Member("m" + i, 1 + random.nextInt(20)));
            }
        }

        void go() {
            queues.acquire(1).join();
            partition.slow = true;
            for (int step = 0; step < 500; step++) {
                step(members.get(random.nextInt(members.size())));
                assertThat(leased()).isLessThanOrEqualTo(queues.inFlightMax);
            }
            partition.proposeWaiting();
            for (int round = 0;
                    !partition.proposed.isEmpty() || taken.cardinality() < partition.keys.size() || leased() > 0;
                    round++) {
                assertThat(round).as("rounds until all is accepted").isLessThan(5_000);
                for (Member member : members) {
                    member.settle(Outcome.OUTCOME_ACCEPT);
                    member.proceed();
                }
                pass(20);
                ifProposed(partition::applyNext);
            }
        }

        private void step(Member member) {
            switch (random.nextInt(20)) {
                case 0, 1 -> {
                    partition.waiting.addAll(Collections.nCopies(1 + random.nextInt(3), ""));
                    if (partition.proposed.isEmpty()) {
                        partition.proposeWaiting();
                    }
                }
                case 2, 3, 4, 5, 6, 7 -> ifProposed(partition::applyNext);
                case 8, 9 -> member.settle(Outcome.OUTCOME_ACCEPT);
                case 10 -> pass(random.nextInt(100));
                case 11 -> disturb(member);
                default -> member.proceed();
            }
        }

        private void disturb(Member member) {
            switch (random.nextInt(7)) {
                case 0 -> ifProposed(partition::failNext);
                case 1 -> partition.term++;
                case 2 -> coordinator.follows(partition.notLeader());
                case 3 -> coordinator.credit().revoke(GROUP, member.name);
                case 4 -> member.wait.cancel(false);
                case 5 -> pass(StandingCredit.ABSENCE_MAX.toMillis());
                default -> member.settle(Outcome.OUTCOME_RELEASE);
            }
        }

        private void ifProposed(Runnable step) {
            if (!partition.proposed.isEmpty()) {
                step.run();
            }
        }

        private void pass(long ms) {
            queues.timer.advance(Duration.ofMillis(ms));
            coordinator.tick();
        }

        private long leased() {
            return partition.table.state(GROUP).runs().records(RunPhase.RUN_PHASE_LEASED);
        }

        /** Like a feed, it has one request in flight, repeats its settlements, and asks for nothing while records return. */
        private final class Member {
            final String name;
            final int window;
            final List<LeasedRecord> held = new ArrayList<>();
            CompletableFuture<List<LeasedRecord>> wait = new CompletableFuture<>();
            CompletableFuture<List<LeasedRecord>> request;
            CompletableFuture<?> returned = CompletableFuture.completedFuture(null);

            Member(String name, int window) {
                this.name = name;
                this.window = window;
            }

            void proceed() {
                if (request != null && request.isDone()) {
                    request.exceptionally(failure -> List.of()).join().forEach(this::receive);
                    request = null;
                } else if (request == null && returned.isDone() && held.size() < window) {
                    ask(window - held.size());
                }
            }

            private void ask(int room) {
                int kind = random.nextInt(4);
                AcquireTerms terms = new AcquireTerms(kind == 0 ? 0 : room, 1 + random.nextInt(1_000), 0)
                        .withCredit(MemberCredit.reconciled(room));
                if (kind < 2) {
                    wait = coordinator.whenReady(GROUP, name, terms);
                    request = wait;
                } else {
                    request = coordinator.acquire(GROUP, name, terms, kind == 2);
                }
            }

            private void receive(LeasedRecord record) {
                int offset = (int) record.offset();
                assertThat(offset).isEqualTo(taken.nextClearBit(members.size() == 1 ? 0 : offset));
                assertThat(record.delivered()).isEqualTo(deliveries.merge(record.offset(), 1, Integer::sum));
                assertThat(partition
                                .table
                                .state(GROUP)
                                .runs()
                                .at(offset)
                                .status()
                                .leaseId())
                        .isEqualTo(record.leaseId());
                taken.set(offset);
                held.add(record);
                assertThat(held.size()).isLessThanOrEqualTo(window);
            }

            void settle(Outcome outcome) {
                if (outcome == Outcome.OUTCOME_ACCEPT) {
                    held.forEach(record -> write(outcome, record));
                    held.clear();
                } else if (request == null && returned.isDone() && !held.isEmpty()) {
                    LeasedRecord record = held.remove(random.nextInt(held.size()));
                    taken.clear((int) record.offset());
                    returned = write(outcome, record);
                }
            }

            private CompletableFuture<Void> write(Outcome outcome, LeasedRecord record) {
                return queues.settleLater(outcome, record)
                        .thenCompose(failures -> failures.get(0).isEmpty()
                                ? CompletableFuture.completedFuture(null)
                                : write(outcome, record));
            }
        }
    }
}
