package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.TopicConfig;
import io.holdfast.testing.EmbeddedNode;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the Java programs of the documentation, and runs them in their order on one node. */
class SnippetsTest {
    /** Classes of tests, and programs that need Docker. */
    private static final Pattern ONLY_COMPILED = Pattern.compile("^@|HoldfastContainer");

    @TempDir
    Path classes;

    @Test
    void shouldRunTheProgramsOfTheGuide() throws Exception {
        try (EmbeddedNode node = EmbeddedNode.start();
                HoldfastClient client = node.connect()) {
            client.topics().create("videos", 1, 1);
            client.topics().create("invoices", 1, 1);
            assertThat(run("docs/guide/guide.md", node)).isEqualTo(8);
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
        List<String> snippets = Manual.CURRENT.code("java", page).stream()
                .map(snippet -> snippet.replace("127.0.0.1:7400", node.address()))
                .toList();
        Snippets.compile(List.of(Snippets.write(snippets, classes)), classes);
        int ran = 0;
        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {classes.toUri().toURL()}, getClass().getClassLoader())) {
            Class<? extends SnippetContext> type =
                    loader.loadClass(Snippets.CLASS).asSubclass(SnippetContext.class);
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
}
