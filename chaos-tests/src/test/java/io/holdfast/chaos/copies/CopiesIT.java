package io.holdfast.chaos.copies;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;

import io.holdfast.build.Seeds;
import io.holdfast.client.Position;
import io.holdfast.client.Topic;
import io.holdfast.record.WallClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * After a random history, clients see in a copy what they saw at its source, also once retention has run. Each {@link Part} adds its changes
 * and its facts.
 */
@Tag("loss")
class CopiesIT {
    private static final int STAGES = 3;

    static LongStream seeds() {
        return LongStream.of(Seeds.many(1, 262_114_704));
    }

    static LongStream recoverySeeds() {
        return LongStream.of(Seeds.many(1, 101));
    }

    @AfterEach
    void resetClock() {
        WallClock.setOffset(Duration.ZERO);
    }

    @ParameterizedTest(name = "restore, seed {0}")
    @MethodSource("seeds")
    void shouldRestoreTheLastOfSeveralBackupsInAFolder(long seed, @TempDir Path folder) throws Exception {
        try (Site source = new Site(1);
                Site copy = new Site(1)) {
            History history = new History(Way.RESTORE, seed, source);
            for (int stage = 1; stage < STAGES; stage++) {
                history.advance();
                source.run("backup create " + folder);
            }
            history.advance();
            View original = history.finish();

            source.run("backup create " + folder);
            copy.run("backup restore --apply-retention " + folder);

            history.compare(original, copy);
            history.use(copy);
        }
    }

    @ParameterizedTest(name = "promotion, seed {0}")
    @MethodSource("seeds")
    void shouldPromoteAMirrorThatHasFollowedTheHistory(long seed) throws Exception {
        try (Site source = new Site(1);
                Site copy = new Site(1)) {
            History history = new History(Way.PROMOTION, seed, source);
            String all = " * --from " + source.address();
            try (AutoCloseable mirror = inBackground(() -> copy.execute("mirror run" + all))) {
                for (int stage = 1; stage < STAGES; stage++) {
                    history.advance();
                    awaitRecords(source, copy);
                }
                history.advance();
            }
            View original = history.finish();

            history.tidy(copy);
            copy.run("mirror promote --quiet-time 1ms" + all);

            history.compare(original, copy);
            copy.run("mirror verify" + all + " --except " + Site.PRIVATE + "*");
            history.use(copy);
        }
    }

    private static AutoCloseable inBackground(Runnable command) {
        Thread thread = new Thread(command);
        thread.start();
        return () -> await("the end of the mirror", PATIENCE, () -> {
            thread.interrupt();
            return !thread.isAlive();
        });
    }

    /** So that the mirror has things that the source removes later. */
    private static void awaitRecords(Site source, Site mirror) {
        for (Topic topic : source.commonTopics()) {
            await(
                    "the mirror of " + topic.name(),
                    PATIENCE,
                    () -> ends(mirror, topic).equals(ends(source, topic)));
        }
    }

    private static List<Long> ends(Site site, Topic topic) {
        return site.client().topics().offsets(topic.name(), Position.latest());
    }

    @ParameterizedTest(name = "recovery, seed {0}")
    @MethodSource("recoverySeeds")
    void shouldRecoverFromOneOfThreeNodes(long seed) throws Exception {
        try (Site site = new Site(3)) {
            History history = new History(Way.RECOVERY, seed, site);
            for (int stage = 1; stage <= STAGES; stage++) {
                history.advance();
            }
            View original = history.finish();

            LostMajority.recover(site.cluster(), site.client(), Site.ENTRY_NODE);

            history.compare(original, site);
            history.use(site);
        }
    }
}
