package io.holdfast.node.schema.format.protobuf;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.holdfast.node.schema.format.SchemaException;
import io.holdfast.node.schema.format.SchemaLimits;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The limits of one schema with its imports, and the rules that Google's library leaves to protoc. One thread. */
final class ProtoRules {
    /** Of a full name or a number. Each declaration has a copy of the name of its scope. */
    static final int NAME_CHARS_MAX = 512;
    /** Messages, fields, enum values and the like. */
    static final int DECLARATIONS_MAX = 50_000;

    static final int FIELD_NUMBER_MAX = (1 << 29) - 1;

    private static final Set<FieldDescriptorProto.Type> STRINGS =
            Set.of(FieldDescriptorProto.Type.TYPE_STRING, FieldDescriptorProto.Type.TYPE_BYTES);
    private static final Set<FieldDescriptorProto.Type> NO_KEYS = Set.of(
            FieldDescriptorProto.Type.TYPE_FLOAT,
            FieldDescriptorProto.Type.TYPE_DOUBLE,
            FieldDescriptorProto.Type.TYPE_BYTES);

    private int declarations;

    void check(FileDescriptorProto file) {
        if (!Set.of("", "proto2", "proto3").contains(file.getSyntax())) {
            throw new SchemaException("the syntax must be proto2 or proto3; editions are not supported");
        }
        if (Set.copyOf(file.getDependencyList()).size() < file.getDependencyCount()) {
            throw new SchemaException("the schema imports a file twice");
        }
        check(file, file.getPackage());
    }

    private void check(Message declaration, String name) {
        checkLength(name.length());
        if (++declarations > DECLARATIONS_MAX) {
            throw new SchemaException(
                    "the schema and its imports have more than " + DECLARATIONS_MAX + " declarations");
        }
        declaration.getAllFields().forEach((part, value) -> {
            if (part.isRepeated() && part.getType() == FieldDescriptor.Type.MESSAGE) {
                for (Object child : (List<?>) value) {
                    check((Message) child, ProtoSymbols.nameOf((Message) child, name));
                }
            }
        });
        if (declaration instanceof FieldDescriptorProto field) {
            require(field.getNumber() <= FIELD_NUMBER_MAX, name, "the highest field number is " + FIELD_NUMBER_MAX);
            if (!STRINGS.contains(field.getType())) {
                checkLength(field.getDefaultValue().length());
            }
        } else if (declaration instanceof DescriptorProto message) {
            checkReserved(message, name);
            if (message.getOptions().getMapEntry()) {
                checkMapEntry(message, name);
            }
        }
    }

    static void checkLength(int chars) {
        if (chars > NAME_CHARS_MAX) {
            throw new SchemaException("a full name or a number has more than " + NAME_CHARS_MAX + " characters");
        }
    }

    static void checkDepth(int depth) {
        if (depth > SchemaLimits.DEPTH_MAX) {
            throw new SchemaException("more than " + SchemaLimits.DEPTH_MAX + " levels of nesting");
        }
    }

    private static void checkReserved(DescriptorProto message, String name) {
        RangeSet<Integer> numbers = TreeRangeSet.create();
        for (DescriptorProto.ReservedRange range : message.getReservedRangeList()) {
            require(range.getStart() < range.getEnd(), name, "a reserved range ends before its start");
            numbers.add(Range.closedOpen(range.getStart(), range.getEnd()));
        }
        Set<String> names = new HashSet<>(message.getReservedNameList());
        for (FieldDescriptorProto field : message.getFieldList()) {
            require(
                    !numbers.contains(field.getNumber()) && !names.contains(field.getName()),
                    ProtoSymbols.join(name, field.getName()),
                    "its number or name is reserved");
        }
    }

    private static void checkMapEntry(DescriptorProto entry, String name) {
        List<String> fields = entry.getFieldList().stream()
                .map(field -> field.getName() + "=" + field.getNumber())
                .toList();
        require(fields.equals(List.of("key=1", "value=2")), name, "a map entry needs the fields key = 1 and value = 2");
        FieldDescriptorProto key = entry.getField(0);
        require(
                !key.hasTypeName() && !NO_KEYS.contains(key.getType()),
                name,
                "a key must be an integer, a bool or a string");
    }

    private static void require(boolean condition, String name, String problem) {
        if (!condition) {
            throw new SchemaException("invalid Protobuf schema: " + name + ": " + problem);
        }
    }
}
