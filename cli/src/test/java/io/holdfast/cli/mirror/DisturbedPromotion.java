package io.holdfast.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.copy.CopiedTopic;
import io.holdfast.cli.copy.Part;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MirrorAdmin;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;

/** The last steps of a planned promotion, during which something else happens. */
public final class DisturbedPromotion {
    private DisturbedPromotion() {}

    /** @param disturbance runs after the topics of the source are described. The mirrors must have all records */
    public static void run(HoldfastClient target, String sourceAddress, List<String> topics, Runnable disturbance)
            throws IOException {
        MirrorAdmin mirrors = target.mirrors();
        try (HoldfastSource source = new HoldfastSource(HoldfastClient.connect(sourceAddress))) {
            MirrorAdmin originals = source.client().mirrors();
            for (String name : topics) {
                originals.demote(originals.describe(name).status());
                mirrors.beginPromotion(mirrors.describe(name).status(), 0);
            }
            List<CopiedTopic> copies = topics.stream()
                    .map(name -> new CopiedTopic(originals.describe(name), mirrors.describe(name)))
                    .toList();
            disturbance.run();
            assertThat(new SourceState(target, source, new TopicChoice(), new Notes(), UserChoice.NONE)
                            .copy(copies, EnumSet.allOf(Part.class))
                            .all())
                    .isEmpty();
            copies.forEach(copy -> mirrors.finishPromotion(copy.to().status()));
        }
    }
}
