import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { DecodedValue as _holdfast_v1_DecodedValue, DecodedValue__Output as _holdfast_v1_DecodedValue__Output } from '../../holdfast/v1/DecodedValue';
export interface DecodeValuesResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    /**
     * One per value, in order. Those that do not fit into 1 Mi characters of JSON have an error.
     */
    'values'?: (_holdfast_v1_DecodedValue)[];
}
export interface DecodeValuesResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    /**
     * One per value, in order. Those that do not fit into 1 Mi characters of JSON have an error.
     */
    'values': (_holdfast_v1_DecodedValue__Output)[];
}
