import type { ItemError as _holdfast_v1_ItemError, ItemError__Output as _holdfast_v1_ItemError__Output } from '../../holdfast/v1/ItemError';
export interface Rewound {
    /**
     * The seeks have failed. The rest of the rewind has taken effect.
     */
    'error'?: (_holdfast_v1_ItemError | null);
}
export interface Rewound__Output {
    /**
     * The seeks have failed. The rest of the rewind has taken effect.
     */
    'error': (_holdfast_v1_ItemError__Output | null);
}
