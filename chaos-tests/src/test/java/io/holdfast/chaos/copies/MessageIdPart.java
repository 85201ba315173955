package io.holdfast.chaos.copies;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.ProducerRecord;
import io.holdfast.client.TopicConfig;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;

/** Remembered message ids. */
final class MessageIdPart implements Part {
    private static final String TOPIC = "once";

    private final Set<String> ids = new TreeSet<>();

    @Override
    public Set<String> components() {
        return Set.of("DedupTable");
    }

    @Override
    public int weight() {
        return 2;
    }

    @Override
    public void change(Step step) {
        if (ids.isEmpty()) {
            step.client()
                    .topics()
                    .create(
                            TOPIC,
                            TopicConfig.builder()
                                    .dedupWindow(Duration.ofDays(7))
                                    .build());
        }
        String id = "id" + step.below(5);
        step.say("send", id);
        assertThat(isDuplicate(step.source(), id)).isEqualTo(!ids.add(id));
    }

    private static boolean isDuplicate(Site site, String id) {
        return site.send(ProducerRecord.of(TOPIC, null, id.getBytes(UTF_8)).withMessageId(id))
                .duplicate();
    }

    @Override
    public void use(Site copy) {
        assertThat(ids).allMatch(id -> isDuplicate(copy, id));
    }
}
