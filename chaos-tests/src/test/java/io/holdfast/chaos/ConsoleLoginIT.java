package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Permission;
import io.holdfast.client.Permission.Action;
import io.holdfast.client.Permission.ResourceType;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The console of a secured cluster, for users with different permissions. */
class ConsoleLoginIT extends HealthyCluster {
    private static final String PASSWORD = "correct horse battery";

    private static Browser browser;

    @BeforeAll
    static void start() throws IOException {
        shareSecured(1, List.of());
        browser = Browser.open(cluster.httpUrl(1));
        client.topics().create("public", 1, 1);
        client.topics().create("secret", 1, 1);
        client.security().createUser("boss", PASSWORD, List.of("administrator"));
        client.security().createUser("reader", PASSWORD, List.of());
        client.security().grant(List.of(new Permission("reader", Action.CONSUME, ResourceType.TOPIC, "public")));
    }

    @AfterAll
    static void closeBrowser() {
        if (browser != null) {
            browser.close();
        }
    }

    private static void login(String user, String password) {
        browser.see("Log in");
        browser.type("user", user);
        browser.type("password", password);
        browser.click("Log in");
    }

    @Test
    void shouldShowWhatTheUserMaySee() {
        browser.go("topics");
        login("reader", "wrong password");
        RunningCluster.await(
                "the refusal",
                RunningCluster.PATIENCE,
                () -> !browser.texts("[role=alert]").isEmpty());

        login("reader", PASSWORD);
        browser.see("public");
        assertThat(browser.text()).doesNotContain("secret").doesNotContain("Access");

        browser.go("live/chat.*");
        browser.see("You may not do or see this.");

        browser.go("topics/public");
        browser.see("Keeps");
        assertThat(browser.texts("main .title button")).isEmpty();

        browser.go("cluster");
        browser.see("You may not do or see this.");

        browser.run("document.querySelector('.tools button:last-child').click()");
        login("boss", PASSWORD);
        browser.see("Drain");
        browser.go("topics/secret");
        browser.see("Delete");
    }
}
