package io.holdfast.node.schema.format.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.squareup.wire.schema.internal.parser.OptionElement;
import io.holdfast.node.schema.format.SchemaException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Reads and prints options. A custom option stays an UninterpretedOption until {@link CustomOptions} resolves it. */
final class ProtoOptions {
    static final String UNRESOLVED = "uninterpreted_option";

    private ProtoOptions() {}

    static void read(List<OptionElement> source, Supplier<Message.Builder> target) {
        for (OptionElement element : source) {
            Message.Builder options = target.get();
            Descriptor type = options.getDescriptorForType();
            UninterpretedOption option = unresolved(element);
            if (element.isParenthesized()
                    || element.getName().equals(UNRESOLVED)
                    || type.findFieldByName(element.getName()) == null) {
                options.addRepeatedField(type.findFieldByName(UNRESOLVED), option);
            } else {
                List<String> path = option.getNameList().stream()
                        .map(UninterpretedOption.NamePart::getNamePart)
                        .toList();
                set(options, path, option.getAggregateValue(), ExtensionRegistry.getEmptyRegistry());
            }
        }
    }

    /** The names in {@code path} and the value are in Protobuf's text format. */
    static void set(Message.Builder options, List<String> path, String value, ExtensionRegistry extensions) {
        try {
            TextFormat.merge(
                    String.join(" { ", path) + ": " + value + " }".repeat(path.size() - 1), extensions, options);
        } catch (TextFormat.ParseException | RuntimeException e) {
            throw new SchemaException("invalid option " + String.join(".", path) + ": " + e.getMessage(), e);
        }
    }

    private static UninterpretedOption unresolved(OptionElement element) {
        UninterpretedOption.Builder option = UninterpretedOption.newBuilder();
        Object value = element;
        while (value instanceof OptionElement part) {
            option.addNameBuilder().setNamePart(part.getName()).setIsExtension(part.isParenthesized());
            ProtoRules.checkDepth(option.getNameCount());
            value = switch (part.getKind()) {
                case BOOLEAN, NUMBER, ENUM -> new OptionElement.OptionPrimitive(part.getKind(), part.getValue());
                default -> part.getValue();
            };
        }
        return option.setAggregateValue(textFormat(value)).build();
    }

    private static String textFormat(Object parsed) {
        if (parsed instanceof OptionElement.OptionPrimitive word) {
            return word.getValue().toString();
        } else if (parsed instanceof String string) {
            return literal(ProtoSource.bytes(string));
        }
        List<String> items = new ArrayList<>();
        if (parsed instanceof List<?> list) {
            list.forEach(item -> items.add(textFormat(item)));
            return "[" + String.join(", ", items) + "]";
        } else if (parsed instanceof Map<?, ?> map) {
            map.forEach((name, value) -> items.add(name + ": " + textFormat(value)));
            return "{" + String.join(", ", items) + "}";
        }
        throw new SchemaException("invalid option: a name in braces has several parts");
    }

    /** Returns "name = value" for each option. */
    static List<String> print(Message options) {
        List<String> printed = new ArrayList<>();
        options.getAllFields().forEach((field, value) -> {
            String name = field.isExtension() ? "(" + field.getFullName() + ")" : field.getName();
            if (name.equals(UNRESOLVED)) {
                ((List<?>) value).forEach(option -> printed.add(asWritten((UninterpretedOption) option)));
            } else {
                values(field, value).forEach(item -> printed.add(name + " = " + item));
            }
        });
        return printed;
    }

    private static String asWritten(UninterpretedOption option) {
        return option.getNameList().stream()
                .map(part -> part.getIsExtension() ? "(" + part.getNamePart() + ")" : part.getNamePart())
                .collect(Collectors.joining(".", "", " = " + option.getAggregateValue()));
    }

    private static List<String> values(FieldDescriptor field, Object value) {
        if (!field.isRepeated()) {
            return List.of(value(field, value));
        }
        List<String> items = new ArrayList<>();
        ((List<?>) value).forEach(item -> items.add(value(field, item)));
        return field.isMapField() ? items.stream().sorted().toList() : items;
    }

    static String value(FieldDescriptor field, Object value) {
        return switch (field.getType()) {
            case STRING -> literal((String) value);
            case BYTES -> literal((ByteString) value);
            case UINT32, FIXED32 -> Integer.toUnsignedString((Integer) value);
            case UINT64, FIXED64 -> Long.toUnsignedString((Long) value);
            case FLOAT, DOUBLE -> value.toString().replace("Infinity", "inf").replace("NaN", "nan");
            case ENUM -> ((EnumValueDescriptor) value).getName();
            case MESSAGE, GROUP -> aggregate((Message) value);
            default -> value.toString();
        };
    }

    private static String aggregate(Message message) {
        if (message.getUnknownFields().getSerializedSize() > 0) {
            throw new SchemaException("an option has a field that "
                    + message.getDescriptorForType().getFullName() + " lacks");
        }
        List<String> items = new ArrayList<>();
        message.getAllFields().forEach((field, value) -> {
            String name = field.isExtension() ? "[" + field.getFullName() + "]" : field.getName();
            String joined = String.join(", ", values(field, value));
            items.add(name + ": " + (field.isRepeated() ? "[" + joined + "]" : joined));
        });
        return "{" + String.join(", ", items) + "}";
    }

    static String literal(String text) {
        StringBuilder out = new StringBuilder("\"");
        text.codePoints()
                .forEach(next -> out.append(
                        next < 128 ? TextFormat.escapeBytes(new byte[] {(byte) next}) : Character.toString(next)));
        return out.append('"').toString();
    }

    private static String literal(ByteString bytes) {
        return bytes.isValidUtf8() ? literal(bytes.toStringUtf8()) : '"' + TextFormat.escapeBytes(bytes) + '"';
    }
}
