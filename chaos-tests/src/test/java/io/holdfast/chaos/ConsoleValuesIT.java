package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.TopicConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The console passes values to the node as they were typed. */
class ConsoleValuesIT extends HealthyCluster {
    @BeforeAll
    static void start() throws IOException {
        share(1, List.of());
    }

    @Test
    void shouldChangeATopicOrSayWhichValueIsAmbiguous() throws IOException {
        client.topics()
                .create(
                        "audit",
                        TopicConfig.builder().partitions(1).retainBytes(1 << 30).build());
        try (Browser browser = Browser.open(cluster.httpUrl(1))) {
            browser.go("topics/audit");
            browser.click("Change");
            browser.type("retainFor", "6M");
            browser.click("Change");
            browser.see("'6M' is ambiguous");

            browser.type("retainFor", "2 weeks");
            browser.type("retainBytes", "0");
            browser.type("subjects", "audit.>  logins.*");
            browser.see("--subjects 'audit.>,logins.*' --retain-for '2 weeks' --retain-bytes 0");
            browser.click("Change");
            RunningCluster.await("the change", RunningCluster.PATIENCE, () -> config().retainFor() != null);
        }
        assertThat(config().retainFor()).isEqualTo(Duration.ofDays(14));
        assertThat(config().retainBytes()).isZero();
        assertThat(config().subjects()).containsExactly("audit.>", "logins.*");
    }

    private static TopicConfig config() {
        return client.topics().get("audit").config();
    }
}
