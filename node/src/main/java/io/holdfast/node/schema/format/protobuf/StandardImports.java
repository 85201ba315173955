package io.holdfast.node.schema.format.protobuf;

import com.google.protobuf.AnyProto;
import com.google.protobuf.ApiProto;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.FieldMaskProto;
import com.google.protobuf.SourceContextProto;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.TypeProto;
import com.google.protobuf.WrappersProto;
import com.google.type.CalendarPeriodProto;
import com.google.type.ColorProto;
import com.google.type.DateProto;
import com.google.type.DateTimeProto;
import com.google.type.DayOfWeekProto;
import com.google.type.DecimalProto;
import com.google.type.ExprProto;
import com.google.type.FractionProto;
import com.google.type.IntervalProto;
import com.google.type.LatLngProto;
import com.google.type.LocalizedTextProto;
import com.google.type.MoneyProto;
import com.google.type.MonthProto;
import com.google.type.PhoneNumberProto;
import com.google.type.PostalAddressProto;
import com.google.type.QuaternionProto;
import com.google.type.TimeOfDayProto;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The files that serializers import without a reference, by name. */
final class StandardImports {
    static final Map<String, FileDescriptor> GOOGLE = Stream.of(
                    AnyProto.getDescriptor(),
                    ApiProto.getDescriptor(),
                    DescriptorProtos.getDescriptor(),
                    DurationProto.getDescriptor(),
                    EmptyProto.getDescriptor(),
                    FieldMaskProto.getDescriptor(),
                    SourceContextProto.getDescriptor(),
                    StructProto.getDescriptor(),
                    TimestampProto.getDescriptor(),
                    TypeProto.getDescriptor(),
                    WrappersProto.getDescriptor(),
                    CalendarPeriodProto.getDescriptor(),
                    ColorProto.getDescriptor(),
                    DateProto.getDescriptor(),
                    DateTimeProto.getDescriptor(),
                    DayOfWeekProto.getDescriptor(),
                    DecimalProto.getDescriptor(),
                    ExprProto.getDescriptor(),
                    FractionProto.getDescriptor(),
                    IntervalProto.getDescriptor(),
                    LatLngProto.getDescriptor(),
                    LocalizedTextProto.getDescriptor(),
                    MoneyProto.getDescriptor(),
                    MonthProto.getDescriptor(),
                    PhoneNumberProto.getDescriptor(),
                    PostalAddressProto.getDescriptor(),
                    QuaternionProto.getDescriptor(),
                    TimeOfDayProto.getDescriptor())
            .collect(Collectors.toUnmodifiableMap(FileDescriptor::getName, file -> file));

    /** The names and numbers are those that Confluent's clients have compiled in. */
    static final Map<String, String> CONFLUENT = Map.of(
            "confluent/meta.proto",
            proto3(
                    "confluent",
                    "import 'google/protobuf/descriptor.proto';"
                            + "message Meta { string doc = 1; map<string, string> params = 2; repeated string tags = 3; }"
                            + meta("File", "file") + meta("Message", "message") + meta("Field", "field")
                            + meta("Enum", "enum") + meta("EnumValue", "enum_value")),
            "confluent/type/decimal.proto",
            proto3("confluent.type", "message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }"),
            "confluent/types/decimal.proto",
            proto3("confluent.type", "import public 'confluent/type/decimal.proto';"),
            "confluent/type/variant.proto",
            proto3("confluent.type", "message Variant { bytes metadata = 1; bytes value = 2; }"));

    private StandardImports() {}

    private static String proto3(String packageName, String declarations) {
        return "syntax = 'proto3'; package " + packageName + ";" + declarations;
    }

    private static String meta(String target, String prefix) {
        return "extend google.protobuf." + target + "Options { Meta " + prefix + "_meta = 1088; }";
    }
}
