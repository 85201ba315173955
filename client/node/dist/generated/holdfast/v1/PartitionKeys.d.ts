import type { SplitOff as _holdfast_v1_SplitOff, SplitOff__Output as _holdfast_v1_SplitOff__Output } from '../../holdfast/v1/SplitOff';
/**
 * The key hashes of a partition. See Route.
 */
export interface PartitionKeys {
    'hashFirst'?: (number);
    'hashLast'?: (number);
    'splitOff'?: (_holdfast_v1_SplitOff | null);
}
/**
 * The key hashes of a partition. See Route.
 */
export interface PartitionKeys__Output {
    'hashFirst': (number);
    'hashLast': (number);
    'splitOff': (_holdfast_v1_SplitOff__Output | null);
}
