package io.holdfast.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Java programs in the documentation compile. */
class SnippetsTest {
    private static final Pattern SNIPPET = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

    /** What the snippets leave to their reader. */
    private static final String CONTEXT = """
        import io.holdfast.client.*;
        import io.holdfast.testing.*;
        import java.nio.file.Path;
        import java.time.*;
        import java.util.List;
        import org.junit.jupiter.api.*;
        import org.junit.jupiter.api.extension.*;

        abstract class Snippets {
            HoldfastClient client;
            Producer producer;
            byte[] key;
            byte[] value;
            ProducerRecord event;
            ProducerRecord payment;
            ProducerRecord reminder;
            abstract void count(Throwable failure);
            abstract void charge(ReceivedRecord record);
            abstract void note(ReceivedRecord record);
        """;

    @Test
    void shouldCompile(@TempDir Path classes) throws IOException {
        StringBuilder source = new StringBuilder(CONTEXT);
        int found = 0;
        for (String page : List.of("README.md", "docs/guide.md", "docs/security.md")) {
            for (String snippet : snippets(Files.readString(Path.of("..").resolve(page)))) {
                found++;
                source.append(
                        snippet.startsWith("@")
                                ? snippet.replace("{ ... }", "{}").replace("class ", "static class ")
                                : "void snippet" + found + "() throws Exception {\n" + snippet + "}\n");
            }
        }
        assertThat(found).isGreaterThan(4);

        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter errors = new StringWriter();
        JavaFileObject file = new Source(source.append("}\n").toString());
        boolean compiled = compiler.getTask(
                        errors, null, null, List.of("-proc:none", "-d", classes.toString()), null, List.of(file))
                .call();

        assertThat(compiled).as(errors.toString()).isTrue();
    }

    private static List<String> snippets(String page) {
        List<String> snippets = new ArrayList<>();
        SNIPPET.matcher(page).results().forEach(snippet -> snippets.add(snippet.group(1)));
        return snippets;
    }

    private static final class Source extends SimpleJavaFileObject {
        private final String text;

        Source(String text) {
            super(URI.create("string:///Snippets.java"), Kind.SOURCE);
            this.text = text;
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return text;
        }
    }
}
