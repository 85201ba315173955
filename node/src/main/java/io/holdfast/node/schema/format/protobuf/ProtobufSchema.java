package io.holdfast.node.schema.format.protobuf;

import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import io.holdfast.node.schema.format.FieldKind;
import io.holdfast.node.schema.format.Incompatibility;
import io.holdfast.node.schema.format.ParsedSchema;
import io.holdfast.node.schema.format.SchemaException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A .proto file with its imports. Its text is printed from its descriptor, so both forms have one identity. */
public final class ProtobufSchema implements ParsedSchema {
    private final ProtoSymbols symbols = new ProtoSymbols();
    private final FileDescriptor file;
    private final CustomOptions options;
    private final String text;

    private ProtobufSchema(String source, Map<String, String> references) {
        file = new ProtoLinker(references, symbols).link(source);
        options = new CustomOptions(symbols);
        text = new ProtoPrinter(file, symbols, options, false).print();
    }

    /** The schema and each reference are the text of a .proto file, or a FileDescriptorProto in Base64. */
    public static ParsedSchema parse(String text, Map<String, String> references) {
        ProtobufSchema given = new ProtobufSchema(text, references);
        // The registry stores the printed text, so that text must be valid too.
        return given.text.equals(text) ? given : new ProtobufSchema(given.text, references);
    }

    @Override
    public String text() {
        return text;
    }

    @Override
    public String normalizedText() {
        return new ProtoPrinter(file, symbols, options, true).print();
    }

    @Override
    public String indentedText() {
        return text;
    }

    @Override
    public String serializedText() {
        return Base64.getEncoder()
                .encodeToString(resolved(file.toProto(), file.getPackage()).toByteArray());
    }

    /** Clients expect what protoc writes: full names of types, and custom options in binary form. */
    private Message resolved(Message declaration, String fullName) {
        Message.Builder result = declaration.toBuilder();
        declaration.getAllFields().forEach((part, value) -> {
            if (part.getName().equals("options")) {
                result.setField(part, options.resolve((Message) value, fullName));
            } else if (part.isRepeated() && part.getType() == FieldDescriptor.Type.MESSAGE) {
                result.clearField(part);
                for (Object item : (List<?>) value) {
                    Message child = (Message) item;
                    result.addRepeatedField(part, resolved(child, ProtoSymbols.nameOf(child, fullName)));
                }
            }
        });
        GenericDescriptor linked = symbols.get(fullName);
        if (result instanceof FieldDescriptorProto.Builder proto && linked instanceof FieldDescriptor field) {
            proto.setType(field.getType().toProto()).setJsonName(field.getJsonName());
            ProtoSymbols.namedType(field).ifPresent(type -> proto.setTypeName("." + type.getFullName()));
            if (field.isExtension()) {
                proto.setExtendee("." + field.getContainingType().getFullName());
            }
        } else if (result instanceof MethodDescriptorProto.Builder proto && linked instanceof MethodDescriptor method) {
            proto.setInputType("." + method.getInputType().getFullName());
            proto.setOutputType("." + method.getOutputType().getFullName());
        }
        return result.buildPartial();
    }

    @Override
    public List<Incompatibility> problemsReading(ParsedSchema writer) {
        return ProtoCompatibility.problems(file, ((ProtobufSchema) writer).file);
    }

    @Override
    public String decode(ByteBuffer payload) {
        return decode(payload, "");
    }

    @Override
    public String decode(ByteBuffer payload, String messageName) {
        return ProtoRecords.decode(
                file, payload, messageName.isEmpty() ? null : symbols.find(messageName, file.getPackage()));
    }

    @Override
    public byte[] encode(String json, String messageName) {
        return ProtoRecords.encode(message(messageName), json);
    }

    @Override
    public List<String> fieldNames(String messageName) {
        return message(messageName).getFields().stream()
                .map(FieldDescriptor::getName)
                .toList();
    }

    @Override
    public Set<FieldKind> kinds(@Nullable String field, String messageName) {
        return field == null
                ? Set.of(FieldKind.STRUCTURE)
                : message(messageName).getFields().stream()
                        .filter(one ->
                                one.getName().equals(field) || one.getJsonName().equals(field))
                        .findFirst()
                        .map(ProtoRecords::kinds)
                        .orElse(Set.of());
    }

    private Descriptor message(String messageName) {
        if (messageName.isEmpty() && file.getMessageTypes().isEmpty()) {
            throw new SchemaException("the schema has no message");
        }
        GenericDescriptor found =
                messageName.isEmpty() ? file.getMessageTypes().get(0) : symbols.find(messageName, file.getPackage());
        if (found instanceof Descriptor message && message.getFile().equals(file)) {
            return message;
        }
        throw new SchemaException("the schema has no message " + messageName + "; it has "
                + file.getMessageTypes().stream().map(Descriptor::getName).toList());
    }
}
