package io.holdfast.node.schema.format.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.Message;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The declarations of a file and its imports, by full name. One thread fills it; then any thread may read it. */
final class ProtoSymbols {
    private final Map<String, GenericDescriptor> declarations = new LinkedHashMap<>();

    static String join(String scope, String name) {
        return scope.isEmpty() ? name : scope + "." + name;
    }

    /** The full name of a part of a FileDescriptorProto. A part without a name has that of its scope. */
    static String nameOf(Message declaration, String scope) {
        FieldDescriptor name = declaration.getDescriptorForType().findFieldByName("name");
        return name == null ? scope : join(scope, (String) declaration.getField(name));
    }

    static String withoutPackage(GenericDescriptor declaration) {
        return declaration
                .getFullName()
                .substring(join(declaration.getFile().getPackage(), "").length());
    }

    static Optional<GenericDescriptor> namedType(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case MESSAGE -> Optional.of(field.getMessageType());
            case ENUM -> Optional.of(field.getEnumType());
            default -> Optional.empty();
        };
    }

    void add(FileDescriptor file) {
        for (String name = file.getPackage(); !name.isEmpty(); name = outer(name)) {
            declarations.put(name, file);
        }
        addAll(file.getMessageTypes());
        addAll(file.getEnumTypes());
        addAll(file.getExtensions());
        addAll(file.getServices());
    }

    private void addAll(List<? extends GenericDescriptor> added) {
        for (GenericDescriptor declaration : added) {
            declarations.put(declaration.getFullName(), declaration);
            if (declaration instanceof Descriptor message) {
                addAll(message.getFields());
                addAll(message.getNestedTypes());
                addAll(message.getEnumTypes());
                addAll(message.getExtensions());
            } else if (declaration instanceof ServiceDescriptor service) {
                addAll(service.getMethods());
            }
        }
    }

    Collection<GenericDescriptor> all() {
        return declarations.values();
    }

    @Nullable
    GenericDescriptor get(String fullName) {
        return declarations.get(fullName);
    }

    /** Finds a type or an extension. The innermost scope that has the first part of the name decides. */
    @Nullable
    GenericDescriptor find(String name, String scope) {
        if (name.startsWith(".")) {
            return get(name.substring(1));
        }
        String first = name.split("\\.", 2)[0];
        for (String at = scope; !at.isEmpty(); at = outer(at)) {
            GenericDescriptor found = get(join(at, first));
            if (found instanceof FieldDescriptor field ? field.isExtension() : found != null) {
                return get(join(at, name));
            }
        }
        return get(name);
    }

    /** The name that people would write for a type in {@code scope} of {@code file}. */
    String shortName(GenericDescriptor type, FileDescriptor file, String scope) {
        List<String> names = type.getFile().getPackage().equals(file.getPackage())
                ? List.of(type.getName(), withoutPackage(type))
                : List.of(type.getFullName());
        return names.stream()
                // One word in lower case could be a keyword.
                .filter(name -> name.contains(".") || !Character.isLowerCase(name.charAt(0)))
                .filter(name -> type.equals(find(name, scope)))
                .findFirst()
                .orElse("." + type.getFullName());
    }

    private static String outer(String scope) {
        return scope.substring(0, Math.max(0, scope.lastIndexOf('.')));
    }
}
