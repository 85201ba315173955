package io.holdfast.node.schema.format.protobuf;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.Message;
import io.holdfast.node.schema.format.SchemaException;
import io.holdfast.node.schema.format.SchemaLimits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Prints a descriptor as a .proto file, once. The text is the identity of a stored schema, so its layout must not
 * change. Messages keep their indexes, because records contain them.
 */
final class ProtoPrinter {
    private final FileDescriptor file;
    private final ProtoSymbols symbols;
    private final CustomOptions options;
    private final boolean normalize;
    private final StringBuilder out = new StringBuilder();
    private int depth;
    /** The bytes of UTF-8 beyond one for each character. */
    private int extraBytes;

    private record Numbers(int first, int last) {}

    ProtoPrinter(FileDescriptor file, ProtoSymbols symbols, CustomOptions options, boolean normalize) {
        this.file = file;
        this.symbols = symbols;
        this.options = options;
        this.normalize = normalize;
    }

    /** As in the source: empty for a map, for a field of a oneof, and for a plain field of proto3. */
    static String label(FieldDescriptor field) {
        if (field.isRepeated()) {
            return isMap(field) ? "" : "repeated";
        } else if (field.isRequired()) {
            return "required";
        }
        boolean written =
                isProto3(field.getFile()) ? field.toProto().getProto3Optional() : field.getContainingOneof() == null;
        return written ? "optional" : "";
    }

    String print() {
        line("syntax = \"" + (isProto3(file) ? "proto3" : "proto2") + "\";");
        if (!file.getPackage().isEmpty()) {
            line("package " + file.getPackage() + ";");
        }
        section(imports(), this::line);
        section(optionsOf(file.toProto().getOptions(), file.getPackage()), this::option);
        section(file.getMessageTypes(), this::message);
        section(ordered(file.getEnumTypes(), Comparator.comparing(EnumDescriptor::getName)), this::enumeration);
        section(byNumber(file.getExtensions()), field -> extension(field, file.getPackage()));
        section(ordered(file.getServices(), Comparator.comparing(ServiceDescriptor::getName)), this::service);
        return out.toString();
    }

    /** By kind, because Wire does not keep the order among kinds. */
    private List<String> imports() {
        FileDescriptorProto proto = file.toProto();
        Map<String, List<String>> byKind = new TreeMap<>();
        for (int i = 0; i < proto.getDependencyCount(); i++) {
            String kind = proto.getPublicDependencyList().contains(i)
                    ? "public "
                    : proto.getWeakDependencyList().contains(i) ? "weak " : "";
            byKind.computeIfAbsent(kind, absent -> new ArrayList<>())
                    .add("import " + kind + ProtoOptions.literal(proto.getDependency(i)) + ";");
        }
        return ordered(byKind.values().stream().flatMap(List::stream).toList(), Comparator.naturalOrder());
    }

    private void message(Descriptor message) {
        block("message " + message.getName(), () -> body(message));
    }

    private void body(Descriptor message) {
        DescriptorProto proto = message.toProto();
        optionsOf(proto.getOptions(), message.getFullName()).forEach(this::option);
        ranges(
                "reserved",
                proto.getReservedRangeList().stream().map(range -> new Numbers(range.getStart(), range.getEnd() - 1)));
        reservedNames(proto.getReservedNameList());
        fieldsAndMessages(message);
        section(ordered(message.getEnumTypes(), Comparator.comparing(EnumDescriptor::getName)), this::enumeration);
        ranges(
                "extensions",
                proto.getExtensionRangeList().stream().map(range -> new Numbers(range.getStart(), range.getEnd() - 1)));
        section(byNumber(message.getExtensions()), field -> extension(field, message.getFullName()));
    }

    /** A map or a group declares a nested message, so the messages with lower indexes must stand before it. */
    private void fieldsAndMessages(Descriptor message) {
        Set<Descriptor> implied = message.getFields().stream()
                .filter(ProtoPrinter::declaresMessage)
                .map(FieldDescriptor::getMessageType)
                .collect(Collectors.toSet());
        Deque<Descriptor> nested = new ArrayDeque<>(message.getNestedTypes());
        Set<OneofDescriptor> printed = new HashSet<>();
        for (FieldDescriptor field : byNumber(message.getFields())) {
            if (declaresMessage(field)) {
                for (Descriptor next = nested.poll(); next != null && !implied.contains(next); next = nested.poll()) {
                    message(next);
                }
            }
            OneofDescriptor oneof = field.getRealContainingOneof();
            if (oneof == null) {
                field(field, message.getFullName());
            } else if (printed.add(oneof)) {
                block("oneof " + oneof.getName(), () -> {
                    optionsOf(oneof.toProto().getOptions(), message.getFullName())
                            .forEach(this::option);
                    byNumber(oneof.getFields()).forEach(member -> field(member, message.getFullName()));
                });
            }
        }
        section(List.copyOf(nested), this::message);
    }

    private void field(FieldDescriptor field, String scope) {
        String label = label(field).isEmpty() ? "" : label(field) + " ";
        if (field.getType() == FieldDescriptor.Type.GROUP) {
            if (field.isExtension()) {
                throw new SchemaException(field.getFullName() + ": a group is not supported as an extension");
            }
            Descriptor group = field.getMessageType();
            block(label + "group " + group.getName() + " = " + field.getNumber(), () -> body(group));
            return;
        }
        List<String> settings = new ArrayList<>();
        if (field.hasDefaultValue()) {
            settings.add("default = " + ProtoOptions.value(field, field.getDefaultValue()));
        }
        if (!field.getJsonName().equals(ProtoDeclarations.jsonName(field.getName()))) {
            settings.add("json_name = " + ProtoOptions.literal(field.getJsonName()));
        }
        settings.addAll(optionsOf(field.toProto().getOptions(), scope));
        String type = isMap(field)
                ? field.getMessageType().getFields().stream()
                        .map(part -> type(part, scope))
                        .collect(Collectors.joining(", ", "map<", ">"))
                : type(field, scope);
        numbered(label + type + " " + field.getName(), field.getNumber(), settings);
    }

    private String type(FieldDescriptor field, String scope) {
        return ProtoSymbols.namedType(field)
                .map(type -> symbols.shortName(type, file, scope))
                .orElse(field.getType().name().toLowerCase(Locale.ROOT));
    }

    private void extension(FieldDescriptor field, String scope) {
        block("extend " + symbols.shortName(field.getContainingType(), file, scope), () -> field(field, scope));
    }

    private void enumeration(EnumDescriptor type) {
        EnumDescriptorProto proto = type.toProto();
        // The first value is the default.
        Comparator<EnumValueDescriptor> order =
                Comparator.comparingLong(value -> value.getIndex() == 0 ? Long.MIN_VALUE : value.getNumber());
        block("enum " + type.getName(), () -> {
            optionsOf(proto.getOptions(), type.getFullName()).forEach(this::option);
            ranges(
                    "reserved",
                    proto.getReservedRangeList().stream().map(range -> new Numbers(range.getStart(), range.getEnd())));
            reservedNames(proto.getReservedNameList());
            for (EnumValueDescriptor value : ordered(type.getValues(), order)) {
                numbered(
                        value.getName(),
                        value.getNumber(),
                        optionsOf(value.toProto().getOptions(), type.getFullName()));
            }
        });
    }

    private void service(ServiceDescriptor service) {
        block("service " + service.getName(), () -> {
            optionsOf(service.toProto().getOptions(), service.getFullName()).forEach(this::option);
            ordered(service.getMethods(), Comparator.comparing(MethodDescriptor::getName))
                    .forEach(this::method);
        });
    }

    private void method(MethodDescriptor method) {
        String scope = method.getService().getFullName();
        String request =
                (method.isClientStreaming() ? "stream " : "") + symbols.shortName(method.getInputType(), file, scope);
        String response =
                (method.isServerStreaming() ? "stream " : "") + symbols.shortName(method.getOutputType(), file, scope);
        String head = "rpc " + method.getName() + " (" + request + ") returns (" + response + ")";
        List<String> settings = optionsOf(method.toProto().getOptions(), scope);
        if (settings.isEmpty()) {
            line(head + ";");
        } else {
            block(head, () -> settings.forEach(this::option));
        }
    }

    private void ranges(String keyword, Stream<Numbers> ranges) {
        for (Numbers range : ordered(ranges.toList(), Comparator.comparingInt(Numbers::first))) {
            boolean toMax = range.last() == ProtoRules.FIELD_NUMBER_MAX || range.last() == Integer.MAX_VALUE;
            String end = range.first() == range.last() ? "" : " to " + (toMax ? "max" : range.last());
            line(keyword + " " + range.first() + end + ";");
        }
    }

    private void reservedNames(List<String> names) {
        ordered(names, Comparator.naturalOrder()).forEach(name -> line("reserved " + ProtoOptions.literal(name) + ";"));
    }

    private List<String> optionsOf(Message declared, String scope) {
        return declared.getSerializedSize() == 0 ? List.of() : ProtoOptions.print(options.resolve(declared, scope));
    }

    private void option(String setting) {
        line("option " + setting + ";");
    }

    private void numbered(String head, int number, List<String> settings) {
        line(head + " = " + number + (settings.isEmpty() ? "" : " [" + String.join(", ", settings) + "]") + ";");
    }

    private <T> void section(List<T> items, Consumer<T> print) {
        if (!items.isEmpty() && out.charAt(out.length() - 2) != '{') {
            out.append('\n');
        }
        items.forEach(print);
    }

    private void block(String head, Runnable body) {
        line(head + " {");
        ProtoRules.checkDepth(++depth);
        body.run();
        depth--;
        line("}");
    }

    private void line(String text) {
        out.append("  ".repeat(depth)).append(text).append('\n');
        extraBytes += text.getBytes(UTF_8).length - text.length();
        if (out.length() + extraBytes > SchemaLimits.TEXT_BYTES_MAX) {
            throw new SchemaException("the formatted schema has more than " + SchemaLimits.TEXT_BYTES_MAX + " bytes");
        }
    }

    private List<FieldDescriptor> byNumber(List<FieldDescriptor> fields) {
        return ordered(fields, Comparator.comparingInt(FieldDescriptor::getNumber));
    }

    private <T> List<T> ordered(List<T> items, Comparator<T> order) {
        return normalize ? items.stream().sorted(order).toList() : items;
    }

    private static boolean declaresMessage(FieldDescriptor field) {
        return isMap(field) || field.getType() == FieldDescriptor.Type.GROUP;
    }

    /** Whether {@code map<K, V>} would declare the same entry. A schema can also declare its entries itself. */
    private static boolean isMap(FieldDescriptor field) {
        return field.isMapField()
                && field.getContainingType().equals(field.getMessageType().getContainingType())
                && field.getMessageType().getName().equals(ProtoDeclarations.entryName(field.getName()));
    }

    private static boolean isProto3(FileDescriptor file) {
        return file.toProto().getSyntax().equals("proto3");
    }
}
