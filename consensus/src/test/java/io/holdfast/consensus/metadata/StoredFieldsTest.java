package io.holdfast.consensus.metadata;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Resources;
import com.google.common.reflect.ClassPath;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Compares what nodes store with {@code stored-fields.txt}, which lists the fields and values of all released feature levels. Every message
 * of {@code holdfast.internal.v1} counts as stored, with all that it contains, unless it is only sent between nodes.
 */
class StoredFieldsTest {
    /** The highest level in {@code stored-fields.txt}. */
    private static final int RELEASED = 5;

    /** The level that each stored field or value names, by "type number:kind"; 0 if it names none. */
    private static final Map<String, Integer> stored = new TreeMap<>();

    private static final Set<String> released = new TreeSet<>();

    @BeforeAll
    static void read() throws IOException, ReflectiveOperationException {
        for (String line : Resources.readLines(Resources.getResource("stored-fields.txt"), UTF_8)) {
            List<String> words = List.of(line.split(" ", -1));
            if (!line.startsWith("#")) {
                words.subList(1, words.size()).forEach(field -> released.add(words.get(0) + " " + field));
            }
        }
        Set<Descriptor> all = new HashSet<>();
        for (ClassPath.ClassInfo type :
                ClassPath.from(StoredFieldsTest.class.getClassLoader()).getTopLevelClasses("io.holdfast.internal.v1")) {
            if (Message.class.isAssignableFrom(type.load())) {
                all.add((Descriptor) type.load().getMethod("getDescriptor").invoke(null));
            }
        }
        Set<Descriptor> outermost = new HashSet<>(all);
        all.stream()
                .flatMap(type -> Stream.concat(Stream.of(type), type.getNestedTypes().stream()))
                .flatMap(type -> type.getFields().stream())
                .filter(field -> field.getType() == FieldDescriptor.Type.MESSAGE)
                .forEach(field -> outermost.remove(field.getMessageType()));
        for (Descriptor type : all) {
            boolean isOnlySent = type.getName().matches(".*(Request|Response|Reply)");
            boolean isKnown = released.stream().anyMatch(field -> field.startsWith(type.getFullName() + " "));
            if (isKnown || (outermost.contains(type) && !isOnlySent)) {
                collect(type);
            }
        }
    }

    /** Does not look into a field of an unreleased level: what it contains is stored only with it. */
    private static void collect(Descriptor type) {
        for (FieldDescriptor field : type.getFields()) {
            String name = type.getFullName() + " " + field.getNumber() + ":" + kind(field);
            if (stored.put(name, FeatureLevel.of(field)) != null || FeatureLevel.of(field) > RELEASED) {
                continue;
            }
            if (field.getType() == FieldDescriptor.Type.ENUM) {
                collect(field.getEnumType());
            } else if (field.getType() == FieldDescriptor.Type.MESSAGE) {
                collect(field.getMessageType());
            }
        }
    }

    private static void collect(EnumDescriptor type) {
        type.getValues()
                .forEach(value -> stored.put(type.getFullName() + " " + value.getNumber(), FeatureLevel.of(value)));
    }

    private static String kind(FieldDescriptor field) {
        String kind = switch (field.getType()) {
            case MESSAGE -> field.getMessageType().getName();
            case ENUM -> field.getEnumType().getName();
            default -> field.getType().name();
        };
        return field.isRepeated() ? kind + "[]" : kind;
    }

    @Test
    void shouldGiveEachNewStoredFieldAnUnreleasedLevel() {
        Map<String, Integer> added = new TreeMap<>(stored);
        added.keySet().removeAll(released);

        added.values().removeIf(level -> level > RELEASED && level <= FeatureLevel.KNOWN);

        assertThat(added.keySet())
                .as(
                        "level %d is released, so a new stored field needs level %2$d: give it the option"
                                + " (holdfast.v1.feature_level) = %2$d, and set FeatureLevel.KNOWN to %2$d",
                        RELEASED, RELEASED + 1)
                .isEmpty();
    }

    @Test
    void shouldKeepNumberAndTypeOfEachReleasedField() {
        assertThat(stored.keySet()).containsAll(released);
    }

    @Test
    void shouldNotRaiseTheLevelOfAReleasedField() {
        assertThat(released).allMatch(field -> stored.getOrDefault(field, 0) <= RELEASED);
    }
}
