package io.holdfast.node.subject.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import io.holdfast.subject.Subject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Subscribers come and go, while links break, lose batches and are replaced. */
class InterestSimulationTest {
    private static final int NODES = 4;
    private static final long[] SEEDS = Seeds.many(40);
    private static final int STEPS = 1_500;
    private static final List<String> SUBJECTS = List.of("a", "b", "a.a", "a.b", "b.a", "a.b.c", "b.b.c");
    private static final List<String> WILDCARDS = List.of("*", ">", "a.*", "a.>", "*.b", "*.b.*");

    @Test
    void shouldLetEveryNodeKnowEverySubscriptionInTheEnd() {
        for (long seed : SEEDS) {
            try {
                new Run(seed).run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("replay with -Dholdfast.seed=" + seed, e);
            }
        }
    }

    private record Subscriber(Inbox inbox, @Nullable String group) {
        boolean wants(String subject) {
            return !inbox.subscription.isClosed() && inbox.subscription.filter().matches(Subject.parse(subject));
        }
    }

    private static final class Run {
        private final Random random;
        private final boolean widens;
        private final FakeCluster cluster;
        private final List<Subscriber> all = new ArrayList<>();
        private final List<Subscriber> open = new ArrayList<>();
        private int published;

        Run(long seed) {
            random = new Random(seed);
            widens = seed % 2 == 1;
            cluster = new FakeCluster(NODES, widens ? 1 : 50_000);
        }

        void run() {
            for (int step = 0; step < STEPS; step++) {
                step();
            }
            heal();
            all.forEach(this::checkOrder);
            checkGroupsHaveNoDuplicates();
            for (int node = 0; node < NODES; node++) {
                assertThat(cluster.bus(node).announced()).isDone();
                for (String subject : SUBJECTS) {
                    checkDelivery(node, subject);
                }
            }
        }

        private void step() {
            int node = random.nextInt(NODES);
            int other = (node + 1 + random.nextInt(NODES - 1)) % NODES;
            int choice = random.nextInt(100);
            if (choice < 10 && open.size() < 12) {
                String group = random.nextBoolean() ? null : "g" + random.nextInt(2);
                String filter = any(random.nextInt(4) == 0 ? WILDCARDS : SUBJECTS);
                Subscriber subscriber = new Subscriber(new Inbox(cluster.bus(node), filter, group, false), group);
                all.add(subscriber);
                open.add(subscriber);
            } else if (choice < 20 && !open.isEmpty()) {
                open.remove(random.nextInt(open.size())).inbox.subscription.close();
            } else if (choice < 45) {
                cluster.bus(node).publish(Inbox.message(any(SUBJECTS), node + " " + published++), null);
            } else if (choice < 47) {
                cluster.cut(node, other);
            } else if (choice < 50) {
                cluster.link(node, other);
            } else if (choice < 51) {
                cluster.end(node, other).isHeld = true;
            } else if (choice < 52) {
                cluster.pass(random.nextInt(8));
            } else {
                IntStream.range(0, 10).forEach(i -> cluster.step(random));
            }
        }

        private String any(List<String> choices) {
            return choices.get(random.nextInt(choices.size()));
        }

        /** Links that still work stay, so that their changes are checked too. */
        private void heal() {
            cluster.pass(2 * LivePeer.SILENT_TICKS_MAX);
            for (int node = 0; node < NODES; node++) {
                for (int other = 0; other < node; other++) {
                    if (!cluster.isLinked(node, other)) {
                        cluster.link(node, other);
                    }
                }
            }
            cluster.settle();
        }

        /** A member of a group may get a message late, after another node has returned it. */
        private void checkOrder(Subscriber subscriber) {
            Map<String, Integer> lastByNode = new HashMap<>();
            for (String text : subscriber.group == null ? subscriber.inbox.texts() : List.<String>of()) {
                int number = Integer.parseInt(text.substring(2));
                assertThat(number).isGreaterThan(lastByNode.getOrDefault(text.substring(0, 1), -1));
                lastByNode.put(text.substring(0, 1), number);
            }
        }

        private void checkGroupsHaveNoDuplicates() {
            assertThat(all.stream()
                            .filter(subscriber -> subscriber.group != null)
                            .flatMap(member -> member.inbox.texts().stream().map(text -> member.group + " " + text)))
                    .doesNotHaveDuplicates();
        }

        private void checkDelivery(int node, String subject) {
            all.forEach(subscriber -> subscriber.inbox.messages.clear());

            boolean isWanted = cluster.bus(node).publish(Inbox.message(subject, "last"), null);
            cluster.settle();

            List<Subscriber> wanting = open.stream()
                    .filter(subscriber -> subscriber.wants(subject))
                    .toList();
            Map<Object, Integer> copies = wanting.stream()
                    .collect(Collectors.toMap(
                            one -> one.group == null ? one.inbox : one.group,
                            one -> one.inbox.messages.size(),
                            Integer::sum));
            assertThat(copies.values()).allMatch(count -> count == 1);
            assertThat(all.stream().mapToInt(one -> one.inbox.messages.size()).sum())
                    .isEqualTo(copies.size());
            if (!widens) {
                assertThat(isWanted).isEqualTo(!wanting.isEmpty());
            }
        }
    }
}
