import type { Timestamp as _google_protobuf_Timestamp, Timestamp__Output as _google_protobuf_Timestamp__Output } from '../../google/protobuf/Timestamp';
import type { ItemError as _holdfast_v1_ItemError, ItemError__Output as _holdfast_v1_ItemError__Output } from '../../holdfast/v1/ItemError';
import type { Long } from '@grpc/proto-loader';
export interface PublishResult {
    'partition'?: (number);
    /**
     * Absent: the record is scheduled, or its offset is no longer known.
     */
    'offset'?: (number | string | Long);
    /**
     * The record was stored before: by an earlier attempt, or with the same message
     * id. `offset` is that of the stored record.
     */
    'duplicate'?: (boolean);
    'appendTime'?: (_google_protobuf_Timestamp | null);
    /**
     * Present exactly if the record was not stored. The other fields are empty then.
     */
    'error'?: (_holdfast_v1_ItemError | null);
    /**
     * Present instead of `offset` if the record is scheduled, or was. See
     * ScheduleService.
     */
    'scheduleId'?: (string);
    '_offset'?: "offset";
}
export interface PublishResult__Output {
    'partition': (number);
    /**
     * Absent: the record is scheduled, or its offset is no longer known.
     */
    'offset'?: (number);
    /**
     * The record was stored before: by an earlier attempt, or with the same message
     * id. `offset` is that of the stored record.
     */
    'duplicate': (boolean);
    'appendTime': (_google_protobuf_Timestamp__Output | null);
    /**
     * Present exactly if the record was not stored. The other fields are empty then.
     */
    'error': (_holdfast_v1_ItemError__Output | null);
    /**
     * Present instead of `offset` if the record is scheduled, or was. See
     * ScheduleService.
     */
    'scheduleId': (string);
}
