package io.holdfast.cli.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Reads constants of the main code, also private ones, by the simple name of their class. */
final class SourceConstants {
    private static final List<String> MODULES =
            List.of("record", "storage", "consensus", "client", "node", "protocols", "cli");

    private final Map<String, Path> sources = new HashMap<>();

    SourceConstants() throws IOException {
        for (String module : MODULES) {
            Path root = Path.of("..", module, "src", "main", "java");
            try (Stream<Path> files = Files.walk(root)) {
                files.forEach(file -> sources.put(
                        root.relativize(file).toString().replace(".java", "").replace('/', '.'), file));
            }
        }
    }

    Path source(Class<?> type) {
        return sources.get(type.getName());
    }

    /** @param name {@code Class.CONSTANT}, {@code Class$Nested.CONSTANT} or {@code Class.CONSTANT.field} */
    Object value(String name) {
        String[] parts = name.split("\\.");
        String outer = parts[0].replaceFirst("\\$.*", "");
        List<Object> found = new ArrayList<>();
        for (String type : sources.keySet()) {
            if (type.endsWith("." + outer)) {
                try {
                    Object value = read(Class.forName(type + parts[0].substring(outer.length())), parts[1], null);
                    found.add(parts.length == 2 ? value : read(value.getClass(), parts[2], value));
                } catch (ReflectiveOperationException e) {
                    // Another class with this simple name may have the constant.
                }
            }
        }
        assertThat(found).as("constants named %s, as in limits.txt", name).hasSize(1);
        return found.get(0);
    }

    private static Object read(Class<?> type, String name, Object owner) throws ReflectiveOperationException {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }
}
