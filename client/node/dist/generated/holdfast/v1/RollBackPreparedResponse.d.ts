import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
export interface RollBackPreparedResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    /**
     * An earlier request has rolled the record back.
     */
    'repeated'?: (boolean);
}
export interface RollBackPreparedResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    /**
     * An earlier request has rolled the record back.
     */
    'repeated': (boolean);
}
