package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.Node;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users and permissions can be prepared on a node that does not check them yet. */
class PermissionCommandTest {
    private static String run(int code, String address, String... command) {
        List<String> all = new ArrayList<>(List.of(command));
        all.addAll(List.of("--address", address));
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream before = System.out;
        System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try {
            assertThat(Main.execute(all.toArray(String[]::new))).isEqualTo(code);
        } finally {
            System.setOut(before);
        }
        return printed.toString(StandardCharsets.UTF_8);
    }

    @Test
    void shouldGrantAndExplainPermissions(@TempDir Path data) throws Exception {
        String host = OneNode.newHost();
        String at = host + ":7400";
        try (Node node = OneNode.start(data, host)) {
            run(0, at, "user", "create", "billing", "--role", "readers");
            run(0, at, "permission", "grant", "billing", "consume", "orders.*", "--group", "billing-*");
            run(0, at, "permission", "grant", "role:readers", "describe", "--cluster");
            assertThat(run(0, at, "permission", "check", "billing", "consume", "orders.eu", "--group", "billing-1"))
                    .startsWith("yes: 'billing' has the permission to consume topic 'orders.*'\nyes: ");
            assertThat(run(1, at, "permission", "check", "billing", "publish", "orders"))
                    .startsWith("no: ")
                    .contains("user 'billing' may not publish topic 'orders'");
            assertThat(run(0, at, "permission", "list", "billing"))
                    .contains("consume topic orders.*", "consume group billing-*", "role:readers", "describe cluster");
            assertThat(run(0, at, "permission", "who", "consume", "orders.eu")).contains("billing");
            assertThat(run(0, at, "permission", "who", "publish", "orders.eu")).doesNotContain("billing");
            run(0, at, "permission", "revoke", "billing", "consume", "orders.*");
            run(1, at, "permission", "check", "billing", "consume", "orders.eu");
            run(2, at, "permission", "grant", "billing", "consume");
            run(1, at, "permission", "grant", "nobody", "consume", "orders");
            run(1, at, "permission", "grant", "billing", "consume", "or*ders");

            run(0, at, "permission", "grant", "billing", "consume", "--exchange=in", "--queue=a b*", "--vhost=x/y");
            assertThat(run(0, at, "permission", "list", "billing"))
                    .contains("exchange x%2Fy/in", "queue x%2Fy/a b*")
                    .doesNotContain("_ns", "declared");
            run(0, at, "permission", "check", "billing", "consume", "--queue=a bc", "--vhost=x/y");
            run(1, at, "permission", "check", "billing", "consume", "--exchange=in");
            run(2, at, "permission", "grant", "billing", "consume", "orders", "--vhost=x/y");
            run(2, at, "permission", "grant", "billing", "consume", "--queue=a", "--vhost=*");

            run(0, at, "permission", "grant", "billing", "delete", "--queue=*");
            run(0, at, "topic", "create", "payments");
            run(0, at, "permission", "check", "billing", "delete", "--queue=jobs");
            run(1, at, "permission", "check", "billing", "delete", "payments");
            run(0, at, "permission", "grant", "billing", "delete", "*"); // as version 0.4 stored --queue
            run(0, at, "permission", "revoke", "billing", "delete", "--queue=*");
            assertThat(run(0, at, "permission", "list", "billing")).doesNotContain("delete");

            String secret = run(0, at, "user", "create-key", "billing", "--description", "nightly job");
            assertThat(run(0, at, "user", "list")).contains("nightly job").doesNotContain(secret.strip());
            run(0, at, "user", "delete", "billing");
            run(1, at, "user", "delete", "billing");
            run(1, at, "user", "delete", "admin");
            assertThat(run(0, at, "permission", "list"))
                    .contains("role:readers")
                    .doesNotContain("billing");
        }
    }

    @Test
    void shouldLetOnlyThoseListSubjectsWhoMayCreateThem(@TempDir Path data, @TempDir Path keys) throws Exception {
        String host = OneNode.newHost();
        CommandRun.output("certificate", "create", "--out", keys.toString(), host, "--user", "admin", "--user", "anna");
        BiFunction<String, String, String> as = (user, line) -> {
            List<String> all = new ArrayList<>(List.of(line.split(" ")));
            all.addAll(List.of(
                    "--address",
                    host + ":7400",
                    "--certificates",
                    keys.resolve(user).toString()));
            CommandRun run = CommandRun.of(all.toArray(String[]::new));
            return run.code() + " " + new String(run.out(), StandardCharsets.UTF_8) + run.err();
        };
        try (Node node = OneNode.start(data, host, "security.certificates=" + keys)) {
            for (String line : List.of(
                    "user create anna",
                    "permission grant anna create shop --subject orders.*.>",
                    "permission grant anna alter shop",
                    "permission check anna create --subject orders.eu.*",
                    "permission check anna publish --subject _INBOX.>",
                    "permission check anna consume --subject _INBOX.mine.*")) {
                assertThat(as.apply("admin", line)).startsWith("0 ");
            }
            assertThat(as.apply("admin", "permission check anna consume --subject _INBOX.*.x"))
                    .startsWith("1 no");
            assertThat(as.apply("admin", "permission grant anna alter --subject a"))
                    .contains("no meaning");
            assertThat(as.apply("admin", "permission grant anna publish --subject a.>.b"))
                    .contains("last token");
            assertThat(as.apply("admin", "permission who create --subject orders.eu.x"))
                    .contains("anna");

            assertThat(as.apply("anna", "topic create shop --subjects orders.>"))
                    .contains("may not create subject 'orders.>'");
            assertThat(as.apply("anna", "topic create shop --subjects orders.eu.>"))
                    .startsWith("0 ");
            assertThat(as.apply("admin", "permission revoke anna create --subject orders.*.>"))
                    .startsWith("0 ");
            assertThat(as.apply("anna", "topic update shop --subjects orders.eu.>,orders.us.>"))
                    .contains("may not create subject 'orders.us.>'");
            assertThat(as.apply("anna", "topic update shop --subjects orders.eu.paid"))
                    .startsWith("0 ");
        }
    }
}
