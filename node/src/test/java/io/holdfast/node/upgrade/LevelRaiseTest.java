package io.holdfast.node.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.metadata.MetadataCommands;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.RegisterNodeCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LevelRaiseTest {
    private static final Duration WEEK = Duration.ofDays(7);

    private MetadataImage image = MetadataImage.EMPTY;
    private long index;

    @BeforeEach
    void upgradeOneOfTwoNodes() throws IOException {
        register(1, FeatureLevel.FIFTH, 1);
        register(2, FeatureLevel.FIFTH, 1);
        register(1, FeatureLevel.SIXTH, 2);
    }

    @Test
    void shouldRaiseTheLevelAWeekAfterTheLastNode() throws IOException {
        assertThat(due(100)).isEmpty();
        register(2, FeatureLevel.SIXTH, 100);
        register(3, FeatureLevel.SIXTH, 105);
        assertThat(due(106)).isEmpty();

        apply(due(107).orElseThrow(), 107);

        assertThat(image.supports(FeatureLevel.SIXTH)).isTrue();
        assertThat(due(200)).isEmpty();
    }

    @Test
    void shouldWaitAgainAfterANodeWentBack() throws IOException {
        register(2, FeatureLevel.SIXTH, 2);
        register(2, FeatureLevel.FIFTH, 8);
        assertThat(due(20)).isEmpty();

        register(2, FeatureLevel.SIXTH, 20);

        assertThat(due(26)).isEmpty();
        assertThat(due(27)).isPresent();
    }

    @Test
    void shouldLeaveTheLevelToTheOperatorOnRequest() throws IOException {
        register(2, FeatureLevel.SIXTH, 2);

        assertThat(LevelRaise.due(image, Duration.ZERO, ms(1000))).isEmpty();
    }

    private Optional<MetadataCommand> due(int day) {
        return LevelRaise.due(image, WEEK, ms(day));
    }

    private void register(int node, int level, int day) throws IOException {
        apply(
                MetadataCommand.newBuilder()
                        .setRegisterNode(RegisterNodeCommand.newBuilder()
                                .setNode(NodeRow.newBuilder().setNodeId(node).setFeatureLevel(level)))
                        .build(),
                day);
    }

    private void apply(MetadataCommand command, int day) throws IOException {
        image = MetadataCommands.apply(image, ++index, ms(day), command, MetadataReply.newBuilder());
    }

    private static long ms(int day) {
        return Duration.ofDays(day).toMillis();
    }
}
