import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Writes the notices of the libraries in a folder: their licences by name, and each text of a licence or notice that their jars have.
 * Arguments: the folder, the list that license-maven-plugin has made, and the file to write.
 */
final class Notices {
    private static final Pattern COORDINATES = Pattern.compile("\\([^ :()]+:([^ :]+):([^ :]+) - ");
    private static final Pattern LEGAL_TEXT =
            Pattern.compile("(?i)(?!.*\\.class$)(.*/)?[^/]*(licen[sc]e|notice|copying|copyright)[^/]*");

    private Notices() {}

    public static void main(String[] args) throws IOException {
        List<String> licences = Files.readAllLines(Path.of(args[1]));
        StringBuilder out = new StringBuilder("Holdfast contains these libraries, each under its own licence.\n"
                + "Their jars are repacked without build files and without the native code of other platforms.\n\n");
        Map<String, Set<String>> jarsByText = new LinkedHashMap<>();
        try (Stream<Path> jars = Files.list(Path.of(args[0]))) {
            for (Path jar : jars.sorted().toList()) {
                String name = jar.getFileName().toString();
                if (!name.startsWith("holdfast-")) {
                    out.append(name + "\n    " + licenceOf(name, licences) + "\n");
                    collectTexts(jar, jarsByText);
                }
            }
        }
        jarsByText.forEach((text, jars) ->
                out.append("\n" + "=".repeat(80) + "\n" + String.join("\n", jars) + "\n\n" + text + "\n"));
        Files.writeString(Path.of(args[2]), out);
    }

    private static String licenceOf(String jar, List<String> licences) throws IOException {
        for (String line : licences) {
            Matcher library = COORDINATES.matcher(line);
            if (library.find()
                    && jar.startsWith(library.group(1) + "-" + library.group(2))
                    && !line.contains("(Unknown license)")) {
                return line.strip();
            }
        }
        throw new IOException("the pom of " + jar + " names no licence");
    }

    private static void collectTexts(Path jar, Map<String, Set<String>> jarsByText) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                if (LEGAL_TEXT.matcher(entry.getName()).matches()) {
                    try (InputStream content = zip.getInputStream(entry)) {
                        String text = new String(content.readAllBytes(), UTF_8).replace("\r", "").strip();
                        jarsByText.computeIfAbsent(text, absent -> new TreeSet<>()).add(jar.getFileName().toString());
                    }
                }
            }
        }
    }
}
