package io.holdfast.node.schema.format.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumValueDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.TextFormat;
import com.squareup.wire.Syntax;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.EnumConstantElement;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.ExtendElement;
import com.squareup.wire.schema.internal.parser.ExtensionsElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.GroupElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ReservedElement;
import com.squareup.wire.schema.internal.parser.RpcElement;
import com.squareup.wire.schema.internal.parser.ServiceElement;
import com.squareup.wire.schema.internal.parser.TypeElement;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kotlin.ranges.IntRange;
import org.jspecify.annotations.Nullable;

/**
 * Turns Wire's syntax tree into a descriptor whose names are not yet resolved. Wire's own encoder will not do: it drops
 * reserved fields and JSON names, and orders nested messages unlike protoc, which changes their indexes.
 */
final class ProtoDeclarations {
    private static final Pattern MAP = Pattern.compile("map<([^,]+), (.+)>");
    private static final Comparator<Location> SOURCE_ORDER =
            Comparator.comparingInt(Location::getLine).thenComparingInt(Location::getColumn);
    private static final Map<String, Type> SCALARS = Stream.of(FieldDescriptor.Type.values())
            .filter(type -> type.getJavaType() != FieldDescriptor.JavaType.MESSAGE && type != FieldDescriptor.Type.ENUM)
            .collect(Collectors.toUnmodifiableMap(
                    type -> type.name().toLowerCase(Locale.ROOT), FieldDescriptor.Type::toProto));

    private final boolean proto3;

    private ProtoDeclarations(boolean proto3) {
        this.proto3 = proto3;
    }

    static FileDescriptorProto.Builder of(ProtoFileElement source) {
        return new ProtoDeclarations(source.getSyntax() == Syntax.PROTO_3).file(source);
    }

    /** The name of the message that protoc makes for a map. */
    static String entryName(String field) {
        return jsonName("_" + field) + "Entry";
    }

    /** The JSON name of a field that does not set one. */
    static String jsonName(String field) {
        StringBuilder name = new StringBuilder();
        for (int i = 0; i < field.length(); i++) {
            char next = field.charAt(i);
            if (next != '_') {
                name.append(i > 0 && field.charAt(i - 1) == '_' ? Character.toUpperCase(next) : next);
            }
        }
        return name.toString();
    }

    private FileDescriptorProto.Builder file(ProtoFileElement source) {
        FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder();
        if (proto3) {
            file.setSyntax("proto3");
        }
        Optional.ofNullable(source.getPackageName()).ifPresent(file::setPackage);
        source.getImports().forEach(name -> file.addDependency(ProtoSource.string(name)));
        for (String name : source.getPublicImports()) {
            file.addPublicDependency(file.getDependencyCount()).addDependency(ProtoSource.string(name));
        }
        for (String name : source.getWeakImports()) {
            file.addWeakDependency(file.getDependencyCount()).addDependency(ProtoSource.string(name));
        }
        ProtoOptions.read(source.getOptions(), file::getOptionsBuilder);
        for (TypeElement type : source.getTypes()) {
            if (type instanceof MessageElement message) {
                file.addMessageType(message(message));
            } else {
                file.addEnumType(enumeration((EnumElement) type));
            }
        }
        source.getServices().forEach(service -> file.addService(service(service)));
        return file.addAllExtension(extensions(source.getExtendDeclarations()));
    }

    private DescriptorProto.Builder message(MessageElement source) {
        DescriptorProto.Builder message = DescriptorProto.newBuilder().setName(source.getName());
        ProtoOptions.read(source.getOptions(), message::getOptionsBuilder);
        addMembers(source, message);
        addOneofsOfOptionalFields(message);
        for (ReservedElement reserved : source.getReserveds()) {
            message.addAllReservedName(names(reserved));
            for (IntRange range : ranges(reserved.getValues())) {
                message.addReservedRangeBuilder().setStart(range.getFirst()).setEnd(range.getLast() + 1);
            }
        }
        for (ExtensionsElement extensions : source.getExtensions()) {
            for (IntRange range : ranges(extensions.getValues())) {
                message.addExtensionRangeBuilder().setStart(range.getFirst()).setEnd(range.getLast() + 1);
            }
        }
        return message.addAllExtension(extensions(source.getExtendDeclarations()));
    }

    /** Wire has a list for each kind of member, but a descriptor has the order of the source. */
    private void addMembers(MessageElement source, DescriptorProto.Builder message) {
        Map<Location, Runnable> steps = new TreeMap<>(SOURCE_ORDER);
        source.getFields().forEach(field -> steps.put(field.getLocation(), () -> addFieldOrMap(field, message)));
        source.getGroups()
                .forEach(group -> steps.put(group.getLocation(), () -> message.addField(group(group, message))));
        for (OneOfElement oneof : source.getOneOfs()) {
            int index = message.getOneofDeclCount();
            ProtoOptions.read(
                    oneof.getOptions(), message.addOneofDeclBuilder().setName(oneof.getName())::getOptionsBuilder);
            for (FieldElement field : oneof.getFields()) {
                steps.put(
                        field.getLocation(), () -> message.addField(field(field).setOneofIndex(index)));
            }
            for (GroupElement group : oneof.getGroups()) {
                steps.put(
                        group.getLocation(),
                        () -> message.addField(group(group, message).setOneofIndex(index)));
            }
        }
        for (TypeElement type : source.getNestedTypes()) {
            if (type instanceof MessageElement nested) {
                steps.put(nested.getLocation(), () -> message.addNestedType(message(nested)));
            } else {
                message.addEnumType(enumeration((EnumElement) type));
            }
        }
        steps.values().forEach(Runnable::run);
    }

    private static void addOneofsOfOptionalFields(DescriptorProto.Builder message) {
        Set<String> taken = new HashSet<>();
        message.getFieldList().forEach(field -> taken.add(field.getName()));
        message.getOneofDeclList().forEach(oneof -> taken.add(oneof.getName()));
        for (FieldDescriptorProto.Builder field : message.getFieldBuilderList()) {
            if (field.getProto3Optional()) {
                String name = field.getName().startsWith("_") ? field.getName() : "_" + field.getName();
                while (!taken.add(name)) {
                    name = "X" + name;
                    ProtoRules.checkLength(name.length());
                }
                field.setOneofIndex(message.getOneofDeclCount());
                message.addOneofDeclBuilder().setName(name);
            }
        }
    }

    private void addFieldOrMap(FieldElement source, DescriptorProto.Builder message) {
        FieldDescriptorProto.Builder field = field(source);
        Matcher map = MAP.matcher(source.getType());
        if (map.matches()) {
            field.setLabel(Label.LABEL_REPEATED).setTypeName(entryName(source.getName()));
            message.addNestedTypeBuilder()
                    .setName(field.getTypeName())
                    .addField(field(null, map.group(1), "key", 1))
                    .addField(field(null, map.group(2), "value", 2))
                    .getOptionsBuilder()
                    .setMapEntry(true);
        }
        message.addField(field);
    }

    private FieldDescriptorProto.Builder group(GroupElement source, DescriptorProto.Builder message) {
        DescriptorProto.Builder type = message.addNestedTypeBuilder().setName(source.getName());
        source.getFields().forEach(field -> addFieldOrMap(field, type));
        return field(source.getLabel(), source.getName(), source.getName().toLowerCase(Locale.ROOT), source.getTag())
                .setType(Type.TYPE_GROUP);
    }

    private FieldDescriptorProto.Builder field(FieldElement source) {
        FieldDescriptorProto.Builder field =
                field(source.getLabel(), source.getType(), source.getName(), source.getTag());
        String value = source.getDefaultValue();
        if (value != null) {
            field.setDefaultValue(
                    field.getType() == Type.TYPE_BYTES
                            ? TextFormat.escapeBytes(ProtoSource.bytes(value))
                            : ProtoSource.string(value));
        }
        Optional.ofNullable(source.getJsonName()).map(ProtoSource::string).ifPresent(field::setJsonName);
        ProtoOptions.read(source.getOptions(), field::getOptionsBuilder);
        return field;
    }

    private FieldDescriptorProto.Builder field(Field.@Nullable Label label, String type, String name, int number) {
        FieldDescriptorProto.Builder field =
                FieldDescriptorProto.newBuilder().setName(name).setNumber(number);
        field.setLabel(label == null ? Label.LABEL_OPTIONAL : Label.valueOf("LABEL_" + label.name()));
        if (proto3 && label == Field.Label.OPTIONAL) {
            field.setProto3Optional(true);
        }
        Type scalar = SCALARS.get(type);
        return scalar == null ? field.setTypeName(type) : field.setType(scalar);
    }

    private List<FieldDescriptorProto> extensions(List<ExtendElement> blocks) {
        return blocks.stream()
                .flatMap(block -> block.getFields().stream()
                        .map(field -> field(field).setExtendee(block.getName()).build()))
                .toList();
    }

    private static EnumDescriptorProto.Builder enumeration(EnumElement source) {
        EnumDescriptorProto.Builder type = EnumDescriptorProto.newBuilder().setName(source.getName());
        ProtoOptions.read(source.getOptions(), type::getOptionsBuilder);
        for (EnumConstantElement constant : source.getConstants()) {
            EnumValueDescriptorProto.Builder value =
                    type.addValueBuilder().setName(constant.getName()).setNumber(constant.getTag());
            ProtoOptions.read(constant.getOptions(), value::getOptionsBuilder);
        }
        for (ReservedElement reserved : source.getReserveds()) {
            type.addAllReservedName(names(reserved));
            for (IntRange range : ranges(reserved.getValues())) {
                // Wire reads "max" as the highest field number, also in an enum.
                int last = range.getLast() == ProtoRules.FIELD_NUMBER_MAX ? Integer.MAX_VALUE : range.getLast();
                type.addReservedRangeBuilder().setStart(range.getFirst()).setEnd(last);
            }
        }
        return type;
    }

    private static ServiceDescriptorProto.Builder service(ServiceElement source) {
        ServiceDescriptorProto.Builder service =
                ServiceDescriptorProto.newBuilder().setName(source.getName());
        ProtoOptions.read(source.getOptions(), service::getOptionsBuilder);
        for (RpcElement rpc : source.getRpcs()) {
            MethodDescriptorProto.Builder method = service.addMethodBuilder()
                    .setName(rpc.getName())
                    .setInputType(rpc.getRequestType())
                    .setOutputType(rpc.getResponseType())
                    .setClientStreaming(rpc.getRequestStreaming())
                    .setServerStreaming(rpc.getResponseStreaming());
            ProtoOptions.read(rpc.getOptions(), method::getOptionsBuilder);
        }
        return service;
    }

    private static List<String> names(ReservedElement reserved) {
        return reserved.getValues().stream()
                .filter(String.class::isInstance)
                .map(name -> ProtoSource.string((String) name))
                .toList();
    }

    private static List<IntRange> ranges(List<?> values) {
        return values.stream()
                .filter(value -> !(value instanceof String))
                .map(value -> value instanceof Integer number ? new IntRange(number, number) : (IntRange) value)
                .toList();
    }
}
