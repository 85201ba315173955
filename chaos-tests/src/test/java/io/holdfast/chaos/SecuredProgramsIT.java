package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Permission;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the programs of docs/operate/security.md. They log in with an API key, and list the topics that their user may see. */
class SecuredProgramsIT extends HealthyCluster {
    @TempDir
    Path folder;

    private DocumentedShell shell;

    @BeforeAll
    static void start() throws IOException {
        shareSecured(1, List.of());
        client.topics().create("orders", 1, 1);
        client.topics().create("salaries", 1, 1);
        client.security().createUser("billing", "correct horse battery", List.of());
        client.security()
                .grant(List.of(new Permission(
                        "billing", Permission.Action.DESCRIBE, Permission.ResourceType.TOPIC, "orders")));
    }

    @BeforeEach
    void prepareShell() throws Exception {
        shell = new DocumentedShell(folder);
        shell.run("export HOLDFAST_API_KEY="
                + client.security().createApiKey("billing", "for a test", null).secret());
        Path certificates = Files.createDirectories(folder.resolve("certs/billing"));
        Files.copy(cluster.certificates().resolve("ca.crt"), certificates.resolve("ca.crt"));
    }

    @AfterEach
    void closeShell() {
        shell.close();
    }

    @Test
    void shouldConnectFromJava() throws Exception {
        Files.writeString(folder.resolve("Program.java"), """
            import io.holdfast.client.*;
            import java.nio.file.Path;

            class Program {
                public static void main(String[] arguments) {
                    HoldfastClient client = %s
                    client.topics().list().forEach(topic -> System.out.println(topic.name()));
                    client.close();
                }
            }
            """.formatted(program("java")));
        shell.install("java-program", "-cp \"$JARS\"");

        assertThat(shell.run("java-program Program.java").lines())
                .contains("orders")
                .doesNotContain("salaries");
    }

    @Test
    void shouldConnectFromPython() throws Exception {
        Files.writeString(folder.resolve("program.py"), """
            import grpc, os
            %s
            print(channel.unary_unary("/holdfast.v1.TopicService/ListTopics")(b"", timeout=120))
            """.formatted(program("python")));

        assertThat(shell.run(Installed.python() + " program.py"))
                .contains("orders")
                .doesNotContain("salaries");
    }

    private static String program(String language) throws IOException {
        return DocumentedSection.of("operate/security.md", "Users")
                .code(language)
                .replace("node-1.example:7400", cluster.address(1));
    }
}
