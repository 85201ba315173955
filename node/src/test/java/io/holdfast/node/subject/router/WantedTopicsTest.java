package io.holdfast.node.subject.router;

import static io.holdfast.node.subject.router.RouterScene.subscribe;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.UpdateTopicCommand;
import io.holdfast.node.request.Caller;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.TopicConfig;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WantedTopicsTest {
    private final RouterScene scene = new RouterScene(false);
    private final RouterSession session = scene.open(Caller.ANONYMOUS);
    private final long orders = scene.createTopic("orders", "orders.>");
    private final long plain = scene.createTopic("plain");
    private final WantedTopics topics = new WantedTopics(scene.state::image, scene.bus, scene.time::nanoTime);

    @BeforeEach
    void askBeforeAnySubscription() {
        scene.bus.watchLogs(topics);
        assertThat(topics.isWanted(orders)).isFalse();
        assertThat(topics.isWanted(plain)).isFalse();
    }

    @Test
    void shouldWantATopicFromTheSubscriptionUntilShortlyAfterItsEnd() {
        subscribe(session, "*.eu");
        assertThat(topics.isWanted(orders)).isTrue();
        scene.time.pass(WantedTopics.WANTED_FOR);
        assertThat(topics.isWanted(orders)).isTrue();

        session.close();
        scene.time.pass(WantedTopics.WANTED_FOR);

        assertThat(topics.isWanted(orders)).isFalse();
    }

    @Test
    void shouldWantAHomeByNameOnlyForItsExactName() {
        subscribe(session, ">");
        assertThat(topics.isWanted(plain)).isFalse();

        subscribe(session, "plain");

        assertThat(topics.isWanted(plain)).isTrue();
    }

    @Test
    void shouldIgnoreSubscribersThatWantNoLogs() {
        session.subscribe(SubjectFilter.parse(">"), null, false, new RouterScene.Inbox(), why -> {});

        assertThat(topics.isWanted(orders)).isFalse();
    }

    @Test
    void shouldFollowAChangedClaim() {
        subscribe(session, "news.*");

        scene.apply(MetadataCommand.newBuilder()
                .setUpdateTopic(UpdateTopicCommand.newBuilder()
                        .setName("plain")
                        .setConfig(TopicConfig.newBuilder().addSubjects("news.eu"))));

        assertThat(topics.isWanted(plain)).isTrue();
    }
}
