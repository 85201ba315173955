import type { SchemaSettings as _holdfast_v1_SchemaSettings, SchemaSettings__Output as _holdfast_v1_SchemaSettings__Output } from '../../holdfast/v1/SchemaSettings';
export interface UpdateSchemaSettingsRequest {
    /**
     * Empty: the registry.
     */
    'subject'?: (string);
    /**
     * Fields that are not set keep their values.
     */
    'settings'?: (_holdfast_v1_SchemaSettings | null);
    /**
     * First clears `compatibility` and `normalize`.
     */
    'clearConfig'?: (boolean);
    /**
     * First clears `mode`.
     */
    'clearMode'?: (boolean);
    /**
     * Permits the mode IMPORT although versions exist.
     */
    'force'?: (boolean);
}
export interface UpdateSchemaSettingsRequest__Output {
    /**
     * Empty: the registry.
     */
    'subject': (string);
    /**
     * Fields that are not set keep their values.
     */
    'settings': (_holdfast_v1_SchemaSettings__Output | null);
    /**
     * First clears `compatibility` and `normalize`.
     */
    'clearConfig': (boolean);
    /**
     * First clears `mode`.
     */
    'clearMode': (boolean);
    /**
     * Permits the mode IMPORT although versions exist.
     */
    'force': (boolean);
}
