import type { ReadResponse as _holdfast_v1_ReadResponse, ReadResponse__Output as _holdfast_v1_ReadResponse__Output } from '../../holdfast/v1/ReadResponse';
export interface ReadStreamResponse {
    /**
     * Without records it says that the node is alive. It is sent after 5 s without
     * records.
     */
    'response'?: (_holdfast_v1_ReadResponse | null);
}
export interface ReadStreamResponse__Output {
    /**
     * Without records it says that the node is alive. It is sent after 5 s without
     * records.
     */
    'response': (_holdfast_v1_ReadResponse__Output | null);
}
