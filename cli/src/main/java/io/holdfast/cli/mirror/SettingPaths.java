package io.holdfast.cli.mirror;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import com.google.protobuf.util.Durations;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Lists the values in a message, a Java record or a map by their paths. It knows no field, so a comparison includes each new one. */
final class SettingPaths {
    private final Map<String, String> values = new HashMap<>();

    private SettingPaths() {}

    static Map<String, String> of(Object settings) {
        SettingPaths all = new SettingPaths();
        all.add("", settings);
        return all.values;
    }

    private void add(String path, @Nullable Object value) {
        String prefix = path.isEmpty() ? "" : path + ".";
        if (value instanceof Duration duration) {
            values.put(path, Durations.toString(duration));
        } else if (value instanceof Message message) {
            if (!path.isEmpty()) {
                values.put(path, "set"); // an empty message can turn a feature on
            }
            message.getAllFields().forEach((field, content) -> addField(prefix + field.getName(), field, content));
        } else if (value instanceof Record record) {
            for (RecordComponent component : record.getClass().getRecordComponents()) {
                add(prefix + component.getName(), read(record, component));
            }
        } else if (value instanceof Map<?, ?> map) {
            map.forEach((key, content) -> add(prefix + key, content));
        } else if (value instanceof List<?> list) {
            for (int i = 0; i < list.size(); i++) {
                add(prefix + i, list.get(i));
            }
        } else if (value instanceof Set<?> set) {
            set.forEach(item -> add(prefix + item, "set"));
        } else if (value != null) {
            values.put(path, value instanceof byte[] bytes ? Arrays.toString(bytes) : value.toString());
        }
    }

    /** The entries of a map have no order. */
    private void addField(String path, FieldDescriptor field, Object content) {
        if (!field.isMapField()) {
            add(path, content);
            return;
        }
        for (Object item : (Collection<?>) content) {
            MapEntry<?, ?> entry = (MapEntry<?, ?>) item;
            add(path + "." + entry.getKey(), entry.getValue());
        }
    }

    private static @Nullable Object read(Record record, RecordComponent component) {
        try {
            return component.getAccessor().invoke(record);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot read " + component, e);
        }
    }
}
