package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;

/** Makes a subclass of {@link SnippetContext} from blocks of Java in the manual. Block number N becomes the method {@code snippetN}. */
final class Snippets {
    static final String CLASS = "manual.Programs";

    private static final String HEAD = """
        package manual;

        import io.holdfast.client.*;
        import io.holdfast.testing.*;
        import java.nio.file.Path;
        import java.time.*;
        import java.util.List;
        import org.junit.jupiter.api.*;
        import org.junit.jupiter.api.extension.*;

        public class Programs extends io.holdfast.chaos.SnippetContext {
        """;

    private Snippets() {}

    /** Returns the source file. A block that is a class of tests becomes a nested class. */
    static Path write(List<String> snippets, Path folder) throws IOException {
        StringBuilder source = new StringBuilder(HEAD);
        for (int i = 0; i < snippets.size(); i++) {
            String snippet = snippets.get(i).replace("System.out.println", "note");
            source.append(
                    snippet.startsWith("@")
                            ? snippet.replace("{ ... }", "{}").replace("class ", "static class ")
                            : "public void snippet" + i + "() throws Exception {\n" + snippet + "}\n");
        }
        return Files.writeString(folder.resolve("Programs.java"), source.append("}\n"));
    }

    /** Compiles with the class path of the tests, and fails with the messages of the compiler. */
    static void compile(List<Path> sources, Path classes) {
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-d", classes.toString()));
        sources.forEach(source -> arguments.add(source.toString()));
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int exit = ToolProvider.getSystemJavaCompiler().run(null, null, errors, arguments.toArray(String[]::new));
        assertThat(exit).as(errors.toString(UTF_8)).isZero();
    }
}
