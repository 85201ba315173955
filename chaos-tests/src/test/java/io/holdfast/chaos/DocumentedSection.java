package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;

/** The text of a page in {@code docs}, from a heading to the next one. */
public record DocumentedSection(String heading, String text) {
    private static final Pattern COMMAND = Pattern.compile(
            "(?m)^ {4,}((?:\\./)?(?:holdfast|export|mkdir|cp|rm|curl|kafka-\\S+) .*)$|`(holdfast [^` ]+ [^` ]+ [^`]+)`");

    public static DocumentedSection of(String page, String heading) throws IOException {
        String text = Files.readString(Path.of("..", "docs", page));
        int from = text.indexOf("# " + heading + "\n");
        assertThat(from).as(heading).isNotNegative();
        int until = text.indexOf("\n##", from);
        return new DocumentedSection(heading, text.substring(from, until < 0 ? text.length() : until));
    }

    /** The commands, including those in sentences. Each is one line. */
    List<String> commands() {
        List<String> commands = COMMAND.matcher(text.replaceAll("\\\\\n +", ""))
                .results()
                .map(found -> found.group(1) != null ? found.group(1) : found.group(2))
                .toList();
        assertThat(commands).as(heading).isNotEmpty();
        return commands;
    }

    /** The first block of code in this language. */
    public String code(String language) {
        Matcher block =
                Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL).matcher(text);
        assertThat(block.find()).as("%s in %s", language, heading).isTrue();
        return block.group(1);
    }

    /** Compiles the first block of Java with the jars of these classes, and runs it in this process. */
    void runJava(Path folder, String mainClass, List<Class<?>> libraries, String... arguments) throws Exception {
        Path source = Files.writeString(folder.resolve(mainClass + ".java"), code("java"));
        StringJoiner jars = new StringJoiner(File.pathSeparator);
        for (Class<?> library : libraries) {
            jars.add(Path.of(library.getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toURI())
                    .toString());
        }
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-cp", jars.toString(), source.toString()))
                .isZero();
        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {folder.toUri().toURL()}, getClass().getClassLoader())) {
            loader.loadClass(mainClass).getMethod("main", String[].class).invoke(null, (Object) arguments);
        }
    }
}
