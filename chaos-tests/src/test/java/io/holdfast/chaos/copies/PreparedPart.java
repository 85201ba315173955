package io.holdfast.chaos.copies;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.holdfast.client.PreparedChecker;
import io.holdfast.client.PreparedOutcome;
import io.holdfast.client.PreparedRecord;
import io.holdfast.client.Producer;
import io.holdfast.client.Topic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Prepared records. Some are decided during the history, and the copy asks about the others. */
final class PreparedPart implements Part {
    private static final String GROUP = "shops";
    private static final Duration BETWEEN_QUESTIONS = Duration.ofSeconds(30);

    /** They are in the table of {@link SchedulePart}. */
    @Override
    public Set<String> components() {
        return Set.of();
    }

    @Override
    public int weight() {
        return 6;
    }

    @Override
    public void change(Step step) {
        Topic topic = step.topic(one -> one.config().stream() == null);
        if (!step.oneIn(3)) {
            step.say("prepare a record in", topic.name());
            try (Producer producer = step.client().newProducer()) {
                producer.prepare(GROUP, step.record(topic, 0).withMessageId(step.unique("order")))
                        .join();
            }
            return;
        }
        PreparedRecord record = step.pick(undecided(step.source(), topic.name()));
        if (step.oneIn(2)) {
            step.say("commit", record.messageId());
            step.client().schedules().commit(record);
        } else {
            step.say("roll back", record.messageId());
            step.client().schedules().rollBack(record);
        }
    }

    private static List<PreparedRecord> undecided(Site site, String topic) {
        return site.client().schedules().listPrepared(topic, "", 100).records();
    }

    /** The headers have the group, the time and the message id. */
    @Override
    public void see(Site site, View view) {
        for (Topic topic : site.visibleTopics()) {
            view.putAll(
                    "prepared records of " + topic.name(),
                    undecided(site, topic.name()).stream()
                            .map(PreparedRecord::record)
                            .map(one -> one.partition() + " " + Site.text(one.key()) + "=" + Site.text(one.value())
                                    + " " + Site.text(one.headers())));
        }
    }

    /** Each record arrives once. */
    @Override
    public void use(Site copy) {
        Map<Topic, Long> expected = Maps.toMap(
                copy.commonTopics(),
                topic -> SchedulePart.ends(copy, topic)
                        + undecided(copy, topic.name()).size());
        try (PreparedChecker checker = copy.client().newPreparedChecker(GROUP, record -> PreparedOutcome.COMMIT)) {
            expected.forEach((topic, sum) -> {
                awaitAnswers(copy, topic.name());
                assertThat(SchedulePart.ends(copy, topic)).as(topic.name()).isEqualTo(sum);
            });
            assertThat(checker.failure()).isNull();
        }
    }

    static void awaitAnswers(Site site, String topic) {
        await("the answers about " + topic, PATIENCE, () -> {
            ClockPart.leap(BETWEEN_QUESTIONS);
            return undecided(site, topic).isEmpty();
        });
    }
}
