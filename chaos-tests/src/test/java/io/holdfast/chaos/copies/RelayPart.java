package io.holdfast.chaos.copies;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Binding;
import io.holdfast.client.ExchangeAdmin;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueDeclaration;
import io.holdfast.client.QueueLeases;
import io.holdfast.client.Settlement;
import io.holdfast.client.StreamConfig;
import io.holdfast.client.TopicConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Records that wait in their topic for a full bound queue. No client sees them wait, so the part remembers what each queue is owed. */
final class RelayPart implements Part {
    private static final String SMALL = Site.PRIVATE + "small";
    private static final String LARGE = Site.PRIVATE + "large";

    /** The values that each queue has not delivered yet. */
    private final Map<String, Set<String>> owed = Map.of(SMALL, new TreeSet<>(), LARGE, new TreeSet<>());

    private final Set<String> sent = new HashSet<>();
    private final List<String> deleted = new ArrayList<>();
    private String home = "";
    private String subject = "";
    private int subjects;

    @Override
    public Set<String> components() {
        return Set.of("RelayTable", "RemovedRoutes");
    }

    @Override
    public int weight() {
        return 7;
    }

    @Override
    public void change(Step step) {
        if (home.isEmpty()) {
            ExchangeAdmin admin = step.client().exchanges();
            admin.declare(QueueDeclaration.of(SMALL)
                    .withArguments(Map.of("x-max-length", 2L, "x-overflow", "reject-publish")));
            admin.declare(QueueDeclaration.of(LARGE));
            createHome(step);
        }
        switch (step.below(24)) {
            case 0 -> {
                step.say("delete", home);
                step.client().topics().delete(home);
                deleted.add(home);
                createHome(step);
            }
            case 1, 2, 3 -> changeSubject(step);
            case 4, 5, 6, 7 -> {
                String queue = step.pick(List.of(SMALL, LARGE));
                step.say("take from", queue);
                take(step.source(), queue);
            }
            default -> {
                String value = step.unique("v");
                step.say("send to", home);
                step.source()
                        .send(ProducerRecord.of(home, null, value.getBytes(UTF_8))
                                .withSubject(subject));
                sent.add(value);
                owed.values().forEach(values -> values.add(value));
            }
        }
    }

    private void createHome(Step step) {
        home = Site.PRIVATE + "home-" + deleted.size();
        TopicConfig.Builder config = TopicConfig.builder();
        switch (step.below(3)) {
            case 0 -> config.retainFor(ClockPart.AGE);
            case 1 -> config.stream(StreamConfig.builder().recordsMax(2).build());
            default -> {}
        }
        step.say("create", home, config.build());
        step.client().topics().create(home, config.build());
        changeSubject(step);
    }

    /** Records of the former subject can still wait, also when its bindings are gone. */
    private void changeSubject(Step step) {
        String former = subject;
        subject = "relayed." + ++subjects;
        step.say("give", home, "the subject", subject);
        step.client().topics().update(home, config -> config.subjects(subject));
        for (String queue : List.of(SMALL, LARGE)) {
            step.client().exchanges().bind(Binding.toQueue("amq.topic", queue, subject));
            if (!former.isEmpty() && step.oneIn(2)) {
                step.say("unbind", queue, "from", former);
                step.client().exchanges().unbind(Binding.toQueue("amq.topic", queue, former));
            }
        }
    }

    /** A promotion waits until the deleted topics have no records for the queues. */
    @Override
    public void tidy(Site source, Site mirror) {
        if (!deleted.isEmpty()) {
            use(source);
            deleted.forEach(mirror::deleteTopic);
        }
    }

    /** The relay promises each record at least once. */
    private void take(Site site, String queue) {
        QueueLeases worker = site.client().queueLeases(queue, "declared", "worker");
        for (QueueLeases.Leased one : worker.poll(100, Duration.ZERO, PATIENCE)) {
            String value = Site.text(one.record().value());
            assertThat(sent).contains(value);
            worker.settle(one, Settlement.Outcome.ACCEPT, null, "");
            owed.get(queue).remove(value);
        }
    }

    @Override
    public void use(Site copy) {
        owed.forEach((queue, values) -> await(values + " in " + queue, PATIENCE, () -> {
            take(copy, queue);
            return values.isEmpty();
        }));
    }
}
