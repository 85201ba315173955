package io.holdfast.node.schema.format.protobuf;

import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import io.holdfast.node.schema.format.SchemaException;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Links one schema with its imports, which are references or {@link StandardImports}, and never files. One thread. */
final class ProtoLinker {
    /** A schema has no file name. Confluent's clients use this one. */
    private static final String NAME = "default";

    private static final Pattern BASE_64 = Pattern.compile("[A-Za-z0-9+/=\r\n]+");

    private final Map<String, String> references;
    private final ProtoSymbols symbols;
    private final ProtoRules rules = new ProtoRules();
    private final Map<String, FileDescriptor> linked = new HashMap<>();
    private final Set<String> begun = new HashSet<>();

    ProtoLinker(Map<String, String> references, ProtoSymbols symbols) {
        this.references = references;
        this.symbols = symbols;
    }

    FileDescriptor link(String source) {
        FileDescriptor file = build(NAME, source);
        symbols.add(file);
        return file;
    }

    private FileDescriptor build(String name, String source) {
        FileDescriptorProto proto =
                read(source).setName(name).clearSourceCodeInfo().buildPartial();
        rules.check(proto);
        FileDescriptor[] imports =
                proto.getDependencyList().stream().map(this::imported).toArray(FileDescriptor[]::new);
        try {
            return FileDescriptor.buildFrom(proto, imports);
        } catch (DescriptorValidationException | RuntimeException e) {
            // The library expects descriptors from protoc, and has no checks of its own for some defects.
            throw new SchemaException("invalid Protobuf schema: " + e.getMessage(), e);
        }
    }

    private static FileDescriptorProto.Builder read(String source) {
        if (source.isBlank()) {
            throw new SchemaException("the schema is empty");
        }
        if (!BASE_64.matcher(source.strip()).matches()) {
            return ProtoDeclarations.of(ProtoSource.parse(source));
        }
        try {
            FileDescriptorProto proto =
                    FileDescriptorProto.parseFrom(Base64.getMimeDecoder().decode(source));
            if (proto.getAllFields().isEmpty()) {
                throw new InvalidProtocolBufferException("no known field");
            }
            return proto.toBuilder();
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw new SchemaException("the schema is neither a .proto file nor a file descriptor in Base64", e);
        }
    }

    private FileDescriptor imported(String name) {
        FileDescriptor file = linked.get(name);
        if (file == null) {
            if (!begun.add(name)) {
                throw new SchemaException("\"" + name + "\" imports itself");
            }
            file = load(name);
            linked.put(name, file);
            symbols.add(file);
        }
        return file;
    }

    private FileDescriptor load(String name) {
        FileDescriptor compiled = StandardImports.GOOGLE.get(name);
        // Custom options must extend the library's own descriptor.proto, not a copy.
        if (compiled != null && (!references.containsKey(name) || compiled.equals(DescriptorProtos.getDescriptor()))) {
            return compiled;
        }
        String source = references.containsKey(name) ? references.get(name) : StandardImports.CONFLUENT.get(name);
        if (source == null) {
            throw new SchemaException("the import \"" + name + "\" needs a reference with that name");
        }
        return build(name, source);
    }
}
