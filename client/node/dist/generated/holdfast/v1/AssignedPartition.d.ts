import type { Ownership as _holdfast_v1_Ownership, Ownership__Output as _holdfast_v1_Ownership__Output } from '../../holdfast/v1/Ownership';
import type { Start as _holdfast_v1_Start, Start__Output as _holdfast_v1_Start__Output } from '../../holdfast/v1/Start';
export interface AssignedPartition {
    'ownership'?: (_holdfast_v1_Ownership | null);
    /**
     * Read from here: the committed offset, or the start that the group's
     * configuration says.
     */
    'start'?: (_holdfast_v1_Start | null);
}
export interface AssignedPartition__Output {
    'ownership': (_holdfast_v1_Ownership__Output | null);
    /**
     * Read from here: the committed offset, or the start that the group's
     * configuration says.
     */
    'start': (_holdfast_v1_Start__Output | null);
}
