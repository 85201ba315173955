package io.holdfast.chaos.copies;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.holdfast.client.PeekSettings;
import io.holdfast.client.Position;
import io.holdfast.client.QueueGroup;
import io.holdfast.client.QueueGroupAdmin;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueLeases;
import io.holdfast.client.QueueOrder;
import io.holdfast.client.QueuedPage;
import io.holdfast.client.QueuedRecord;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.Settlement;
import io.holdfast.client.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** Queue groups of topics, streams and declared queues, with their dead letters. */
final class QueueGroupPart implements Part {
    static final String PREFIX = "workers-";
    private static final Duration SHORT = Duration.ofSeconds(1);

    @Override
    public Set<String> components() {
        return Set.of("QueueTable", "QueueGroups", "DrainingGroups");
    }

    @Override
    public int weight() {
        return 24;
    }

    @Override
    public void change(Step step) {
        QueueGroupAdmin admin = step.client().queueGroups();
        List<QueueGroup> groups = groups(step.source());
        List<QueueGroup> own =
                groups.stream().filter(one -> one.name().startsWith(PREFIX)).toList();
        if (own.size() < 6 && step.oneIn(3)) {
            create(step);
            return;
        }
        int choice = step.below(20);
        QueueGroup group = step.pick(choice < 3 ? own : groups);
        switch (choice) {
            case 0 -> {
                step.say("delete", name(group));
                admin.delete(group.topic(), group.name());
            }
            case 1 -> {
                step.say("pause or resume", name(group));
                admin.update(
                        group.topic(),
                        group.name(),
                        config -> config.paused(!group.config().paused()));
            }
            case 2 -> {
                Position to = step.pick(List.of(Position.earliest(), Position.latest()));
                step.say("move", name(group), "to", to);
                admin.seek(group.topic(), group.name(), List.of(), to);
            }
            default -> work(step, group);
        }
    }

    static List<QueueGroup> groups(Site site) {
        return site.client().queueGroups().list().stream()
                .filter(group -> !group.topic().startsWith(Site.PRIVATE))
                .toList();
    }

    private static String name(QueueGroup group) {
        return group.topic() + "/" + group.name();
    }

    private static void create(Step step) {
        Topic topic = step.topic();
        QueueGroupConfig.Builder config = QueueGroupConfig.builder()
                .order(step.oneIn(4) ? QueueOrder.KEYED : QueueOrder.UNORDERED)
                .unlimitedFailures(true)
                .discardDead(step.oneIn(2));
        if (!topic.config().subjects().isEmpty() && step.oneIn(3)) {
            config.subjects(topic.name() + "." + step.below(3));
        }
        step.say("create", topic.name() + "/" + step.unique(PREFIX), config.build());
        step.client().queueGroups().create(topic.name(), step.unique(PREFIX), config.build());
    }

    /** Often leaves the oldest record, so that the finished ones are in the middle. */
    private static void work(Step step, QueueGroup group) {
        QueueLeases worker = step.client().queueLeases(group.topic(), group.name(), "worker");
        boolean vanishes = step.oneIn(10);
        List<QueueLeases.Leased> leased = worker.poll(2 + step.below(8), Duration.ZERO, vanishes ? SHORT : PATIENCE);
        step.say(vanishes ? "abandon" : "work on", leased.size(), "of", name(group));
        for (int i = 0; i < leased.size() && !vanishes; i++) {
            Settlement.Outcome outcome = switch (i == 0 && !step.oneIn(4) ? 0 : step.below(12)) {
                case 0 -> Settlement.Outcome.RELEASE;
                case 1 -> Settlement.Outcome.RETRY;
                case 2 -> Settlement.Outcome.REJECT;
                default -> Settlement.Outcome.ACCEPT;
            };
            step.say(outcome, place(leased.get(i).record()));
            worker.settle(leased.get(i), outcome, outcome == Settlement.Outcome.RETRY ? SHORT : null, "test");
        }
    }

    private static String place(ReceivedRecord record) {
        return record.partition() + "@" + record.offset();
    }

    @Override
    public void see(Site site, View view) {
        for (QueueGroup group : groups(site)) {
            // The start has no effect on a group that exists.
            view.put(
                    "settings of " + name(group),
                    group.config().toBuilder().start(null).build());
            Set<String> backlog = backlog(site, group);
            Topic topic = site.client().topics().get(group.topic());
            if (topic.config().compaction() != null) { // a copy can have replaced records that its source has removed
                view.putAtLeast("backlog with replaced records of " + name(group), backlog.stream());
                backlog.retainAll(Lists.transform(TopicPart.lasting(site, topic), QueueGroupPart::place));
            }
            view.putAll("backlog of " + name(group), backlog.stream());
        }
    }

    /** The places of the records that the group has not finished. */
    static Set<String> backlog(Site site, QueueGroup group) {
        Set<String> places = new TreeSet<>();
        String token = "";
        do {
            QueuedPage page = site.client().queueGroups().peek(group.topic(), group.name(), PeekSettings.all(), token);
            page.records().stream()
                    .map(QueuedRecord::record)
                    .filter(Objects::nonNull)
                    .forEach(record -> places.add(place(record)));
            token = page.nextPage();
        } while (!token.isEmpty());
        return places;
    }

    /** Each group delivers its backlog, and nothing else. */
    @Override
    public void use(Site copy) {
        for (QueueGroup group : groups(copy)) {
            Set<String> backlog = backlog(copy, group);
            if (group.config().paused()) {
                copy.client().queueGroups().update(group.topic(), group.name(), config -> config.paused(false));
            }
            QueueLeases worker = copy.client().queueLeases(group.topic(), group.name(), "successor");
            List<String> delivered = new ArrayList<>();
            await("the backlog of " + name(group), PATIENCE, () -> {
                for (QueueLeases.Leased one : worker.poll(1_000, Duration.ZERO, PATIENCE)) {
                    delivered.add(place(one.record()));
                    worker.settle(one, Settlement.Outcome.ACCEPT, null, "");
                }
                return delivered.size() >= backlog.size();
            });
            assertThat(delivered).as(name(group)).containsExactlyInAnyOrderElementsOf(backlog);
        }
    }
}
