package io.holdfast.node.schema.format.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import io.holdfast.node.schema.format.Incompatibility;
import io.holdfast.node.schema.format.SchemaLimits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares two files, with the verdicts of Confluent's registry. Messages match by name, and fields by number. Names of
 * fields, enum values, options and services are not in a record, so they may change.
 */
final class ProtoCompatibility {
    private record Pair(Descriptor reader, Descriptor writer) {}

    private final List<Incompatibility> problems = new ArrayList<>();
    private final Set<Pair> seen = new HashSet<>();
    /** Instead of recursion: a chain of messages can be longer than the stack. */
    private final Queue<Pair> waiting = new ArrayDeque<>();

    private ProtoCompatibility() {}

    static List<Incompatibility> problems(FileDescriptor reader, FileDescriptor writer) {
        return new ProtoCompatibility().files(reader, writer);
    }

    private List<Incompatibility> files(FileDescriptor reader, FileDescriptor writer) {
        if (!reader.getPackage().equals(writer.getPackage())) {
            problems.add(new Incompatibility(
                    "", differs("package", '"' + reader.getPackage() + '"', '"' + writer.getPackage() + '"')));
        }
        match(reader.getMessageTypes(), writer.getMessageTypes());
        while (!waiting.isEmpty() && problems.size() < SchemaLimits.INCOMPATIBILITIES_MAX) {
            Pair next = waiting.remove();
            messages(next.reader(), next.writer());
        }
        return problems.stream().limit(SchemaLimits.INCOMPATIBILITIES_MAX).toList();
    }

    private void match(List<Descriptor> readers, List<Descriptor> writers) {
        Map<String, Descriptor> byName = readers.stream().collect(Collectors.toMap(Descriptor::getName, type -> type));
        for (Descriptor writer : writers) {
            if (writer.getOptions().getMapEntry()) {
                continue;
            }
            Descriptor reader = byName.get(writer.getName());
            if (reader == null) {
                report(writer, "the reader lacks this message");
            } else {
                compareLater(reader, writer);
            }
        }
    }

    private void compareLater(Descriptor reader, Descriptor writer) {
        Pair pair = new Pair(reader, writer);
        if (seen.add(pair)) {
            waiting.add(pair);
        }
    }

    private void messages(Descriptor reader, Descriptor writer) {
        Set<String> oneofs =
                reader.getRealOneofs().stream().map(OneofDescriptor::getName).collect(Collectors.toSet());
        for (FieldDescriptor written : writer.getFields()) {
            FieldDescriptor read = reader.findFieldByNumber(written.getNumber());
            if (read != null) {
                fields(read, written);
            } else if (written.isRequired()) {
                report(written, "the reader lacks this required field");
            }
            String oneof = oneofOf(written);
            if (oneofs.contains(oneof) && (read == null || !oneofOf(read).equals(oneof))) {
                report(written, "the reader's oneof " + oneof + " lacks this field");
            }
        }
        for (FieldDescriptor read : reader.getFields()) {
            if (read.isRequired() && writer.findFieldByNumber(read.getNumber()) == null) {
                report(read, "the reader requires this field, and the writer lacks it");
            }
        }
        reader.getRealOneofs().forEach(oneof -> checkExclusive(oneof, writer));
        match(reader.getNestedTypes(), writer.getNestedTypes());
    }

    private void checkExclusive(OneofDescriptor oneof, Descriptor writer) {
        List<FieldDescriptor> written = oneof.getFields().stream()
                .flatMap(field -> Stream.ofNullable(writer.findFieldByNumber(field.getNumber())))
                .toList();
        String first = written.stream()
                .map(ProtoCompatibility::oneofOf)
                .filter(name -> !name.isEmpty())
                .findFirst()
                .orElse("");
        for (FieldDescriptor field : written) {
            if (written.size() > 1 && (first.isEmpty() || !oneofOf(field).equals(first))) {
                report(
                        field,
                        "the writer can set this field together with another of the reader's oneof " + oneof.getName());
            }
        }
    }

    private void fields(FieldDescriptor read, FieldDescriptor written) {
        if (!encoding(read).equals(encoding(written))) {
            report(read, differs("type of field " + read.getNumber(), type(read), type(written)));
        } else if (read.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            compareLater(read.getMessageType(), written.getMessageType());
        } else if (read.getLiteType().isPackable()
                && !read.getContainingType().getOptions().getMapEntry()) {
            String reader = ProtoPrinter.label(read);
            String writer = ProtoPrinter.label(written);
            if (!reader.isEmpty() && !writer.isEmpty() && !reader.equals(writer)) {
                report(read, differs("label", reader, writer));
            } else if (written.isPacked() && !read.isRepeated()) {
                report(read, "the writer packs repeated values, which the reader's single field skips");
            }
        }
    }

    /** The same for types that can replace each other. */
    private static String encoding(FieldDescriptor field) {
        return switch (field.getType()) {
            case INT32, INT64, UINT32, UINT64, BOOL, ENUM -> "varint";
            case SINT32, SINT64 -> "zigzag";
            case FIXED32, SFIXED32 -> "fixed32";
            case FIXED64, SFIXED64 -> "fixed64";
            case STRING, BYTES -> "bytes";
            case FLOAT, DOUBLE, MESSAGE, GROUP -> type(field);
        };
    }

    private static String type(FieldDescriptor field) {
        String kind = field.getType().name().toLowerCase(Locale.ROOT);
        return field.isMapField()
                ? "map"
                : ProtoSymbols.namedType(field)
                        .map(type -> kind + " " + ProtoSymbols.withoutPackage(type))
                        .orElse(kind);
    }

    private static String oneofOf(FieldDescriptor field) {
        OneofDescriptor oneof = field.getRealContainingOneof();
        return oneof == null ? "" : oneof.getName();
    }

    private static String differs(String what, String reader, String writer) {
        return "the " + what + " is " + reader + " for the reader, but " + writer + " for the writer";
    }

    private void report(GenericDescriptor place, String reason) {
        problems.add(new Incompatibility(ProtoSymbols.withoutPackage(place), reason));
    }
}
