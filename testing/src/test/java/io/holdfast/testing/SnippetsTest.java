package io.holdfast.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.TopicConfig;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the Java programs of the documentation, and runs them in their order on one node. */
class SnippetsTest {
    private static final Pattern SNIPPET = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
    /** Classes of tests, and programs that need Docker. */
    private static final Pattern ONLY_COMPILED = Pattern.compile("^@|HoldfastContainer");

    private static final String IMPORTS = """
        package io.holdfast.testing;

        import io.holdfast.client.*;
        import java.time.*;
        import java.util.List;
        import org.junit.jupiter.api.*;
        import org.junit.jupiter.api.extension.*;
        """;

    @TempDir
    Path classes;

    @Test
    void shouldRunTheProgramsOfTheGuide() throws Exception {
        try (EmbeddedNode node = EmbeddedNode.start();
                HoldfastClient client = node.connect()) {
            client.topics().create("videos", 1, 1);
            assertThat(run("docs/guide/guide.md", node)).isEqualTo(7);
        }
    }

    @Test
    void shouldRunTheProgramsWithTransactions() throws Exception {
        try (EmbeddedNode node = EmbeddedNode.start();
                HoldfastClient client = node.connect()) {
            client.topics().create("orders", 1, 1);
            client.topics().create("invoices", 1, 1);
            assertThat(run("docs/guide/transactions.md", node)).isEqualTo(3);
            assertThat(run("docs/guide/prepared.md", node)).isEqualTo(2);
        }
    }

    @Test
    void shouldRunTheProgramsWithSubjects() throws Exception {
        try (EmbeddedNode node = EmbeddedNode.start();
                HoldfastClient client = node.connect()) {
            client.topics()
                    .create(
                            "shop",
                            TopicConfig.builder()
                                    .partitions(1)
                                    .subjects(List.of("orders.>"))
                                    .build());
            assertThat(run("docs/guide/subjects.md", node)).isEqualTo(3);
        }
    }

    /** @return the number of programs that have run */
    private int run(String page, EmbeddedNode node) throws Exception {
        List<String> snippets = snippets(page);
        compile(snippets, node.address());
        int ran = 0;
        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {classes.toUri().toURL()}, getClass().getClassLoader())) {
            Class<? extends SnippetContext> type =
                    loader.loadClass("io.holdfast.testing.Snippets").asSubclass(SnippetContext.class);
            for (int i = 0; i < snippets.size(); i++) {
                if (!ONLY_COMPILED.matcher(snippets.get(i)).find()) {
                    run(type.getMethod("snippet" + i), type.getConstructor().newInstance(), node);
                    ran++;
                }
            }
        }
        return ran;
    }

    /** Runs a program until it ends or has received a record. */
    private static void run(Method snippet, SnippetContext context, EmbeddedNode node) throws InterruptedException {
        try (HoldfastClient client = node.connect();
                Producer producer = client.newProducer()) {
            context.client = client;
            context.producer = producer;
            Thread program = new Thread(() -> {
                try {
                    snippet.invoke(context);
                    context.outcome.complete(null);
                } catch (ReflectiveOperationException e) {
                    context.outcome.completeExceptionally(e);
                }
            });
            program.start();
            try {
                context.outcome.join();
            } finally {
                program.interrupt();
                program.join();
            }
        }
    }

    private static List<String> snippets(String page) throws IOException {
        return SNIPPET.matcher(Files.readString(Path.of("..").resolve(page)))
                .results()
                .map(snippet -> snippet.group(1))
                .toList();
    }

    private void compile(List<String> snippets, String address) throws IOException {
        StringBuilder source = new StringBuilder(IMPORTS).append("public class Snippets extends SnippetContext {\n");
        for (int i = 0; i < snippets.size(); i++) {
            String snippet = snippets.get(i).replace("127.0.0.1:7400", address).replace("System.out.println", "note");
            source.append(
                    snippet.startsWith("@")
                            ? snippet.replace("{ ... }", "{}").replace("class ", "static class ")
                            : "public void snippet" + i + "() throws Exception {\n" + snippet + "}\n");
        }
        Path file = Files.writeString(classes.resolve("Snippets.java"), source.append("}\n"));
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int exit = ToolProvider.getSystemJavaCompiler()
                .run(null, null, errors, "-proc:none", "-d", classes.toString(), file.toString());
        assertThat(exit).as(errors.toString(StandardCharsets.UTF_8)).isZero();
    }
}
