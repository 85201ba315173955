package io.holdfast.node.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.record.DeclaredNames;
import org.junit.jupiter.api.Test;

class DisplayNamesTest {
    private static String event(String namespace, String queue) {
        return DisplayNames.in("topic " + DeclaredNames.topic(namespace, queue) + " was deleted");
    }

    @Test
    void shouldShowTheNamesThatUsersGave() {
        assertThat(event("/", "a b")).isEqualTo("topic 'a b' was deleted");
        assertThat(event("/", "$1 für_-20")).isEqualTo("topic '$1 für_-20' was deleted");
        assertThat(event("shop.eu", "jobs")).isEqualTo("topic 'jobs (shop.eu)' was deleted");
        assertThat(event("/", "#".repeat(200))).matches("topic '#+_?…' was deleted");
        assertThat(DisplayNames.in("a_-20b/0 of 'a_-20b'")).isEqualTo("'a b'/0 of 'a b'");
    }

    @Test
    void shouldKeepADecodedNameOnItsLine() {
        assertThat(event("/", "a\n\u202eb")).isEqualTo("topic 'a\\n\\u202eb' was deleted");
    }

    @Test
    void shouldLeaveOtherTexts() {
        assertThat(event("/", "orders_-x")).isEmpty();
        assertThat(DisplayNames.in("create on _ns.shop.*")).isEmpty();
    }
}
