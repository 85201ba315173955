package io.holdfast.cli.backup;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.chaos.S3Server;
import io.holdfast.node.config.ConfigException;
import io.holdfast.node.tier.Bucket;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;

/** At most one backup at a time is made in a bucket. */
class BucketHoldIT {
    private static final String BUCKET = "holds";
    private static final Duration FORGOTTEN_AFTER = Duration.ofSeconds(6);
    private static final String LOCK = "b/lock";

    @Test
    void shouldBeHeldByOne(@TempDir Path temporary) throws Exception {
        try (S3Server server = S3Server.start(temporary, BUCKET);
                BackupStore one = store(server, FORGOTTEN_AFTER);
                BackupStore patient = store(server, Duration.ofHours(1));
                S3Client s3 = server.client()) {
            BackupStore.Hold first = patient.hold();
            assertTaken(patient);
            first.close();
            patient.hold().close(); // it is free at once

            BackupStore.Hold hold = one.hold();
            Instant firstExpiry = writtenAt(s3).plus(FORGOTTEN_AFTER);
            await(
                    "renewals beyond the first expiry",
                    PATIENCE,
                    () -> writtenAt(s3).isAfter(firstExpiry) && !isLost(hold));
            assertTaken(patient);

            await("the holder to notice that its lock was taken", PATIENCE, () -> {
                s3.putObject(put -> put.bucket(BUCKET).key(LOCK), RequestBody.fromString("of one that died"));
                return isLost(hold);
            });
            hold.close();
            assertTaken(patient); // it did not delete the hold of the other backup

            Thread.sleep(FORGOTTEN_AFTER.toMillis() + 1500); // the store's times are whole seconds
            BackupStore.Hold cutOff = one.hold(); // the dead one is forgotten
            server.close();
            await("a lock that cannot be renewed to expire", PATIENCE, () -> isLost(cutOff));
            cutOff.close();
        }
    }

    private static Instant writtenAt(S3Client s3) {
        return s3.headObject(head -> head.bucket(BUCKET).key(LOCK)).lastModified();
    }

    private static boolean isLost(BackupStore.Hold hold) {
        return catchThrowable(hold::check) instanceof IOException;
    }

    private static void assertTaken(BackupStore store) {
        assertThatThrownBy(store::hold).isInstanceOf(ConfigException.class).hasMessageContaining("wait");
    }

    private static BackupStore store(S3Server server, Duration forgottenAfter) throws IOException {
        return PlainStore.inBucket(
                new Bucket("s3://" + BUCKET + "/b", server.endpoint(), Bucket.Patience.OF_COMMAND), forgottenAfter);
    }
}
