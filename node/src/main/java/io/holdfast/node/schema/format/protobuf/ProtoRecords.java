package io.holdfast.node.schema.format.protobuf;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.TypeRegistry;
import com.google.protobuf.util.JsonFormat;
import io.holdfast.node.schema.format.FieldKind;
import io.holdfast.node.schema.format.JsonText;
import io.holdfast.node.schema.format.SchemaException;
import io.holdfast.node.schema.format.SchemaLimits;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Translates between records and Protobuf's JSON mapping. The indexes lead from the file to the message.
 *
 * <pre>
 * count     zigzag varint; 0 means the first message of the file
 * indexes   zigzag varints
 * message   all other bytes
 * </pre>
 */
final class ProtoRecords {
    /** Google's JSON parser has this limit too, and so have consumers. */
    private static final int DEPTH_MAX = 100;

    /** An escaped backslash, or a character that the library escapes for HTML. */
    private static final Pattern HTML_ESCAPE = Pattern.compile("\\\\(?:\\\\|u00(26|27|3c|3d|3e))");

    private ProtoRecords() {}

    /** @param chosen counts if the indexes can mean it or another message */
    static String decode(FileDescriptor file, ByteBuffer payload, @Nullable GenericDescriptor chosen) {
        BoundedText json = new BoundedText();
        try {
            DynamicMessage message = parse(file, payload, chosen);
            JsonFormat.printer()
                    .usingTypeRegistry(typesOfAny(message.getDescriptorForType()))
                    .preservingProtoFieldNames()
                    .alwaysPrintFieldsWithNoPresence()
                    .omittingInsignificantWhitespace()
                    .appendTo(message, json);
        } catch (IOException | RuntimeException e) {
            throw new SchemaException("cannot decode the record: " + e.getMessage(), e);
        }
        return HTML_ESCAPE
                .matcher(json.text)
                .replaceAll(escape ->
                        escape.group(1) == null ? "$0" : Character.toString(Integer.parseInt(escape.group(1), 16)));
    }

    /**
     * Serializers count the entries of maps by default. So the other reading needs proof, and a field that the first lacks is none: a
     * forwarded record can have it.
     */
    private static DynamicMessage parse(FileDescriptor file, ByteBuffer payload, @Nullable GenericDescriptor chosen)
            throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(payload.duplicate());
        List<Descriptor> types = readTypes(file, in);
        ByteBuffer bytes = payload.slice().position(in.getTotalBytesRead());
        if (chosen instanceof Descriptor type && types.contains(type)) {
            return parse(type, bytes);
        }
        if (types.size() == 1) {
            return parse(types.get(0), bytes);
        }
        List<DynamicMessage> possible = types.stream()
                .flatMap(type -> parseIfPossible(type, bytes).stream())
                .toList();
        if (possible.size() == 1
                || (possible.size() == 2 && !hasUnknownFields(possible.get(0)) && hasUnknownFields(possible.get(1)))) {
            return possible.get(0);
        }
        throw new IOException("it can be " + types.get(0).getFullName() + " or "
                + types.get(1).getFullName() + ": name the message with holdfast consume --decode-as");
    }

    private static DynamicMessage parse(Descriptor type, ByteBuffer bytes) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(bytes.slice());
        in.setRecursionLimit(DEPTH_MAX);
        DynamicMessage message = DynamicMessage.parseFrom(type, in);
        in.checkLastTagWas(0);
        return message;
    }

    /** The library takes a declared field with another wire type for an unknown one. No compatible schema writes that. */
    private static Optional<DynamicMessage> parseIfPossible(Descriptor type, ByteBuffer bytes) {
        try {
            return Optional.of(parse(type, bytes))
                    .filter(message -> message.getUnknownFields().asMap().keySet().stream()
                            .map(type::findFieldByNumber)
                            .allMatch(field -> field == null || field.getType() == FieldDescriptor.Type.ENUM));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static boolean hasUnknownFields(DynamicMessage message) {
        return !message.getUnknownFields().asMap().isEmpty();
    }

    /** One or two messages, because serializers disagree on whether the entry of a map has an index. In the first, it has one. */
    private static List<Descriptor> readTypes(FileDescriptor file, CodedInputStream in) throws IOException {
        int count = in.readSInt32();
        if (count < 0 || count > SchemaLimits.DEPTH_MAX) {
            throw new IOException("it does not begin with message indexes");
        }
        int[] indexes = new int[Math.max(1, count)];
        for (int i = 0; i < count; i++) {
            indexes[i] = in.readSInt32();
        }
        Predicate<Descriptor> isDeclared = type -> !type.getOptions().getMapEntry();
        List<Descriptor> types = Stream.of(find(file, indexes, type -> true), find(file, indexes, isDeclared))
                .flatMap(Optional::stream)
                .filter(isDeclared)
                .distinct()
                .toList();
        if (types.isEmpty()) {
            throw new IOException("the schema has no message with the indexes " + Arrays.toString(indexes));
        }
        return types;
    }

    private static Optional<Descriptor> find(FileDescriptor file, int[] indexes, Predicate<Descriptor> hasIndex) {
        List<Descriptor> types = file.getMessageTypes();
        Descriptor found = null;
        for (int index : indexes) {
            if (index < 0 || index >= types.size()) {
                return Optional.empty();
            }
            found = types.get(index);
            types = found.getNestedTypes().stream().filter(hasIndex).toList();
        }
        return Optional.ofNullable(found);
    }

    static byte[] encode(Descriptor type, String json) {
        // The library's parser is lenient, and ignores what follows the first value.
        String checked = JsonText.oneLine(json);
        try {
            DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
            JsonFormat.parser().usingTypeRegistry(typesOfAny(type)).merge(checked, message);
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            CodedOutputStream out = CodedOutputStream.newInstance(bytes);
            writeIndexes(type, out);
            message.build().writeTo(out);
            out.flush();
            return bytes.toByteArray();
        } catch (IOException | RuntimeException e) {
            throw new SchemaException("the JSON does not match " + type.getFullName() + ": " + e.getMessage(), e);
        }
    }

    /** Only one field of a oneof can be set, so its empty text must stand for none. */
    static Set<FieldKind> kinds(FieldDescriptor field) {
        if (field.isRepeated()) {
            return Set.of(FieldKind.STRUCTURE);
        }
        return switch (field.getJavaType()) {
            case BOOLEAN -> Set.of(FieldKind.BOOLEAN);
            case INT, LONG -> Set.of(FieldKind.INTEGER);
            case FLOAT, DOUBLE -> Set.of(FieldKind.NUMBER);
            case STRING, BYTE_STRING -> field.getRealContainingOneof() == null ? Set.of(FieldKind.TEXT) : Set.of();
            case ENUM -> Set.of();
            case MESSAGE -> kinds(field.getMessageType());
        };
    }

    private static Set<FieldKind> kinds(Descriptor type) {
        return switch (type.getFile().getName()) {
            case "google/protobuf/wrappers.proto" -> kinds(type.getFields().get(0));
            case "google/protobuf/timestamp.proto" -> Set.of(FieldKind.TIMESTAMP);
            default -> Set.of(FieldKind.STRUCTURE);
        };
    }

    private static void writeIndexes(Descriptor type, CodedOutputStream out) throws IOException {
        List<Integer> indexes = new ArrayList<>();
        for (Descriptor at = type; at != null; at = at.getContainingType()) {
            indexes.add(0, at.getIndex());
        }
        if (!indexes.equals(List.of(0))) {
            out.writeSInt32NoTag(indexes.size());
        }
        for (int index : indexes) {
            out.writeSInt32NoTag(index);
        }
    }

    /** All messages of the file and of its imports. */
    private static TypeRegistry typesOfAny(Descriptor type) {
        return TypeRegistry.newBuilder().add(type).build();
    }

    /** Also limits the depth, because the library's limit starts again in each Any. */
    private static final class BoundedText implements Appendable {
        private final StringBuilder text = new StringBuilder();
        private int depth;

        @Override
        public Appendable append(CharSequence token) throws IOException {
            if (text.length() + token.length() > SchemaLimits.DECODED_CHARS_MAX) {
                throw new IOException("its JSON has more than " + SchemaLimits.DECODED_CHARS_MAX + " characters");
            }
            if ("{".contentEquals(token)) {
                ProtoRules.checkDepth(++depth);
            } else if ("}".contentEquals(token)) {
                depth--;
            }
            text.append(token);
            return this;
        }

        @Override
        public Appendable append(CharSequence token, int start, int end) throws IOException {
            return append(token.subSequence(start, end));
        }

        @Override
        public Appendable append(char next) throws IOException {
            return append(String.valueOf(next));
        }
    }
}
