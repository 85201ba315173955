package io.holdfast.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.ConsumerGroupDescription.Member;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SubscriptionExaminationTest {
    @Test
    void shouldNameMembersWithDifferentFilters() {
        assertThat(report(member("a", "red", false), member("b", "blue", false)))
                .contains("a reads {t=red}", "b reads {t=blue}");
        assertThat(report(member("a", "red", false), member("b", "red", true)))
                .contains("b reads {t=red} as a broadcast");
    }

    @Test
    void shouldNameAnIdThatTwoMembersShare() {
        assertThat(report(member("a", "*", false), member("a", "*", false)))
                .contains("share the client id a", "host:1");
    }

    @Test
    void shouldAcceptEqualFiltersBroadcastsAndAssignedMembers() {
        assertThat(report(member("a", "red", false), member("b", "red", false))).isEqualTo("[]");
        assertThat(report(member("a", "red", true), member("a", "blue", true))).isEqualTo("[]");
        assertThat(report(
                        new Member("a", "", "", List.of("t"), 1, false, Map.of(), "", false),
                        new Member("b", "", "", List.of("u"), 1, false, Map.of(), "", false)))
                .isEqualTo("[]");
    }

    private static Member member(String id, String filter, boolean broadcast) {
        return new Member(id, "", "", List.of("t"), 0, false, Map.of("t", filter), "host:1", broadcast);
    }

    private static String report(Member... members) {
        Findings findings = new Findings();
        SubscriptionExamination.run("g", List.of(members), findings);
        return findings.all().toString();
    }
}
