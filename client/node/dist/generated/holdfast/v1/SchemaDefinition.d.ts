import type { SchemaFormat as _holdfast_v1_SchemaFormat, SchemaFormat__Output as _holdfast_v1_SchemaFormat__Output } from '../../holdfast/v1/SchemaFormat';
import type { SchemaReference as _holdfast_v1_SchemaReference, SchemaReference__Output as _holdfast_v1_SchemaReference__Output } from '../../holdfast/v1/SchemaReference';
export interface SchemaDefinition {
    'format'?: (_holdfast_v1_SchemaFormat);
    /**
     * At most 512 KiB. For Protobuf also a FileDescriptorProto in Base64.
     */
    'text'?: (string);
    'references'?: (_holdfast_v1_SchemaReference)[];
}
export interface SchemaDefinition__Output {
    'format': (_holdfast_v1_SchemaFormat__Output);
    /**
     * At most 512 KiB. For Protobuf also a FileDescriptorProto in Base64.
     */
    'text': (string);
    'references': (_holdfast_v1_SchemaReference__Output)[];
}
