package io.holdfast.chaos.copies;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.holdfast.client.Position;
import io.holdfast.client.ScheduledRecord;
import io.holdfast.client.Topic;
import io.holdfast.record.WallClock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Scheduled records. Some fall due during the history, and the others in the copy. */
final class SchedulePart implements Part {
    private static final Duration FAR = Duration.ofDays(2);

    @Override
    public Set<String> components() {
        return Set.of("ScheduleTable");
    }

    @Override
    public int weight() {
        return 5;
    }

    @Override
    public void change(Step step) {
        Topic topic = step.topic(one -> one.config().stream() == null);
        if (step.oneIn(4)) {
            String id = step.pick(scheduled(step.source(), topic)).id();
            step.say("cancel", id, "in", topic.name());
            step.client().schedules().cancel(topic.name(), List.of(id));
            return;
        }
        Duration delay = step.oneIn(2) ? ClockPart.AGE : FAR;
        step.say("schedule a record in", topic.name(), "after", delay);
        step.source().send(step.record(topic, 0).withDeliverAt(WallClock.now().plus(delay)));
    }

    private static List<ScheduledRecord> scheduled(Site site, Topic topic) {
        return site.client().schedules().list(topic.name(), "", 100).records();
    }

    /** The manual promises no ids. */
    @Override
    public void see(Site site, View view) {
        for (Topic topic : site.visibleTopics()) {
            view.putAll(
                    "scheduled records of " + topic.name(),
                    scheduled(site, topic).stream()
                            .map(one -> List.of(
                                            one.partition(),
                                            one.deliverAt(),
                                            Site.text(one.record().key()),
                                            Site.text(one.record().value()),
                                            Site.text(one.record().headers()))
                                    .toString())
                            .sorted());
        }
    }

    /** Each record arrives once. */
    @Override
    public void use(Site copy) {
        Map<Topic, Long> expected = Maps.toMap(
                copy.commonTopics(),
                topic -> ends(copy, topic) + scheduled(copy, topic).size());
        ClockPart.leap(FAR);
        expected.forEach((topic, sum) -> {
            await(
                    "the scheduled records of " + topic.name(),
                    PATIENCE,
                    () -> scheduled(copy, topic).isEmpty() && ends(copy, topic) >= sum);
            assertThat(ends(copy, topic)).as(topic.name()).isEqualTo(sum);
        });
    }

    static long ends(Site site, Topic topic) {
        return site.client().topics().offsets(topic.name(), Position.latest()).stream()
                .mapToLong(Long::longValue)
                .sum();
    }
}
