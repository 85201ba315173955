package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.ClassPath;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.v1.Common;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** From level 5 on, each field and value of a released level is set in one of the level's data directories. */
@Tag("ci")
class FixtureFieldsTest {
    private static final int FIRST_LEVEL = 5;

    private static final Set<String> ELSEWHERE = Set.of(
            // No file has the answer to a command.
            "holdfast.internal.v1.ConsumerGroupResult.other_term",
            // Only a crash leaves it. InterruptedSalvageTest has its fixture.
            "holdfast.internal.v1.PartitionCheckpoint.dropped");

    static IntStream releasedLevels() {
        return IntStream.rangeClosed(FIRST_LEVEL, FeatureLevel.KNOWN)
                .filter(level -> Files.exists(fixtures(level).resolve("released-backup.zip")));
    }

    private static Path fixtures(int level) {
        return Path.of("src/test/resources/level-" + level);
    }

    @ParameterizedTest
    @MethodSource("releasedLevels")
    void shouldHaveEachFieldOfTheLevel(int level, @TempDir Path folder) throws Exception {
        Set<String> missing = declared(level);
        assertThat(missing).isNotEmpty();

        for (String name : dataDirectories(level)) {
            StoredMessages.of(FixturesTest.unzip(folder, level, name)).forEach(message -> remove(message, missing));
        }

        missing.removeAll(ELSEWHERE);
        assertThat(missing)
                .as("let FixtureWriterTest write these, or StoredMessages decode the rows that have them")
                .isEmpty();
    }

    private static List<String> dataDirectories(int level) throws IOException {
        try (Stream<Path> files = Files.list(fixtures(level))) {
            return files.map(file -> file.getFileName().toString().replace(".zip", ""))
                    .filter(name -> name.matches("(ratis|shared)-.*") && !name.endsWith("-objects"))
                    .toList();
        }
    }

    private static Set<String> declared(int level) throws IOException, ReflectiveOperationException {
        Set<String> names = new TreeSet<>();
        ClassPath classes = ClassPath.from(FixtureFieldsTest.class.getClassLoader());
        for (String pack : List.of("io.holdfast.v1", "io.holdfast.internal.v1")) {
            for (ClassPath.ClassInfo type : classes.getTopLevelClasses(pack)) {
                if (Message.class.isAssignableFrom(type.load())) {
                    add((Descriptor) type.load().getMethod("getDescriptor").invoke(null), level, names);
                }
            }
        }
        return names;
    }

    private static void add(Descriptor type, int level, Set<String> names) {
        type.getNestedTypes().forEach(nested -> add(nested, level, names));
        for (FieldDescriptor field : type.getFields()) {
            if (field.getOptions().getExtension(Common.featureLevel) == level) {
                names.add(field.getFullName());
            }
            if (field.getType() == FieldDescriptor.Type.ENUM) {
                field.getEnumType().getValues().stream()
                        .filter(value -> value.getOptions().getExtension(Common.valueFeatureLevel) == level)
                        .forEach(value -> names.add(value.getFullName()));
            }
        }
    }

    private static void remove(Message message, Set<String> names) {
        message.getAllFields().forEach((field, value) -> {
            names.remove(field.getFullName());
            for (Object element : value instanceof List<?> list ? list : List.of(value)) {
                if (element instanceof Message nested) {
                    remove(nested, names);
                } else if (element instanceof EnumValueDescriptor choice) {
                    names.remove(choice.getFullName());
                }
            }
        });
    }
}
