import type { Timestamp as _google_protobuf_Timestamp, Timestamp__Output as _google_protobuf_Timestamp__Output } from '../../google/protobuf/Timestamp';
import type { Long } from '@grpc/proto-loader';
/**
 * The place of a message in the home of its subject.
 */
export interface StoredAt {
    'topic'?: (string);
    'partition'?: (number);
    'offset'?: (number | string | Long);
    'appendTime'?: (_google_protobuf_Timestamp | null);
    '_offset'?: "offset";
}
/**
 * The place of a message in the home of its subject.
 */
export interface StoredAt__Output {
    'topic': (string);
    'partition': (number);
    'offset'?: (number);
    'appendTime': (_google_protobuf_Timestamp__Output | null);
}
