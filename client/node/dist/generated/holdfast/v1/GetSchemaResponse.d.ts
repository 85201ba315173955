import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { SchemaVersion as _holdfast_v1_SchemaVersion, SchemaVersion__Output as _holdfast_v1_SchemaVersion__Output } from '../../holdfast/v1/SchemaVersion';
import type { ResolvedSchemaReference as _holdfast_v1_ResolvedSchemaReference, ResolvedSchemaReference__Output as _holdfast_v1_ResolvedSchemaReference__Output } from '../../holdfast/v1/ResolvedSchemaReference';
export interface GetSchemaResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    'schema'?: (_holdfast_v1_SchemaVersion | null);
    /**
     * Direct and indirect ones, each after those that it refers to.
     */
    'resolvedReferences'?: (_holdfast_v1_ResolvedSchemaReference)[];
    /**
     * The highest id of the registry that this node knows.
     */
    'highestId'?: (number);
}
export interface GetSchemaResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    'schema': (_holdfast_v1_SchemaVersion__Output | null);
    /**
     * Direct and indirect ones, each after those that it refers to.
     */
    'resolvedReferences': (_holdfast_v1_ResolvedSchemaReference__Output)[];
    /**
     * The highest id of the registry that this node knows.
     */
    'highestId': (number);
}
