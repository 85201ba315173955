package io.holdfast.node.schema.format.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.holdfast.node.schema.format.SchemaException;
import java.util.ArrayList;
import java.util.List;

/** Gives custom options one form, whether they came as text or as bytes of a descriptor. Immutable. */
final class CustomOptions {
    private final ProtoSymbols symbols;
    private final ExtensionRegistry extensions = ExtensionRegistry.newInstance();

    CustomOptions(ProtoSymbols symbols) {
        this.symbols = symbols;
        for (GenericDescriptor declaration : symbols.all()) {
            if (declaration instanceof FieldDescriptor field && field.isExtension()) {
                if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                    extensions.add(field, DynamicMessage.getDefaultInstance(field.getMessageType()));
                } else {
                    extensions.add(field);
                }
            }
        }
    }

    /** An option that no import declares stays as written, because other registries accept such schemas. */
    Message resolve(Message options, String scope) {
        FieldDescriptor unresolved = options.getDescriptorForType().findFieldByName(ProtoOptions.UNRESOLVED);
        Message.Builder rest = options.toBuilder().clearField(unresolved);
        List<ByteString> parts = new ArrayList<>();
        for (Object item : (List<?>) options.getField(unresolved)) {
            UninterpretedOption option = (UninterpretedOption) item;
            List<String> path = path(option, scope);
            if (path.isEmpty()) {
                rest.addRepeatedField(unresolved, option);
            } else {
                Message.Builder one = DynamicMessage.newBuilder(options.getDescriptorForType());
                ProtoOptions.set(one, path, option.getAggregateValue(), extensions);
                parts.add(one.buildPartial().toByteString());
            }
        }
        parts.add(rest.buildPartial().toByteString());
        try {
            return options.getParserForType().parsePartialFrom(ByteString.copyFrom(parts), extensions);
        } catch (InvalidProtocolBufferException e) {
            throw new SchemaException("invalid options of " + scope + ": " + e.getMessage(), e);
        }
    }

    /** Empty if the option is not declared. */
    private List<String> path(UninterpretedOption option, String scope) {
        List<String> path = new ArrayList<>();
        for (UninterpretedOption.NamePart part : option.getNameList()) {
            if (part.getIsExtension() && symbols.find(part.getNamePart(), scope) instanceof FieldDescriptor field) {
                path.add("[" + field.getFullName() + "]");
            } else if (part.getIsExtension() || path.isEmpty()) {
                return List.of();
            } else {
                path.add(part.getNamePart());
            }
        }
        return path;
    }
}
