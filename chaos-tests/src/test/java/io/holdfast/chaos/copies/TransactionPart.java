package io.holdfast.chaos.copies;

import static io.holdfast.chaos.RunningCluster.PATIENCE;

import com.google.common.collect.Lists;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.StreamConfig;
import io.holdfast.client.Topic;
import io.holdfast.client.Transaction;
import io.holdfast.client.TransactionSettings;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Transactions stay open for some steps, and so also during backups. Other parts see their records. */
final class TransactionPart implements Part {
    private @Nullable Producer producer;
    private @Nullable Transaction open;

    @Override
    public Set<String> components() {
        return Set.of("OpenTransactions", "TransactionTable");
    }

    @Override
    public int weight() {
        return 5;
    }

    @Override
    public void change(Step step) {
        if (open != null) {
            boolean commits = !step.oneIn(3);
            step.say(commits ? "commit" : "abort");
            end(commits);
            return;
        }
        List<Topic> topics = Stream.generate(() -> step.topic(TransactionPart::hasRoom))
                .limit(3)
                .toList();
        step.say("begin a transaction in", Lists.transform(topics, Topic::name));
        producer = step.client()
                .newTransactionalProducer(
                        new TransactionSettings("bookkeeper", Duration.ofMinutes(14)),
                        ProducerSettings.builder().deliveryTimeout(PATIENCE).build());
        open = producer.beginTransaction();
        for (int i = 0; i < topics.size(); i++) {
            open.send(step.record(topics.get(i), i)).join();
        }
    }

    /** The Java client would wait until a full stream has room. */
    private static boolean hasRoom(Topic topic) {
        StreamConfig stream = topic.config().stream();
        return stream == null || !stream.rejectWhenFull();
    }

    private void end(boolean commits) {
        try (Producer closed = producer;
                Transaction ending = open) {
            open = null;
            if (commits && ending != null) {
                ending.commit();
            }
        }
    }

    @Override
    public void finish() {
        if (open != null) {
            end(false);
        }
    }
}
