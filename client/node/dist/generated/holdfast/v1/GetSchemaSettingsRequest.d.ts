export interface GetSchemaSettingsRequest {
    /**
     * Empty: the registry.
     */
    'subject'?: (string);
}
export interface GetSchemaSettingsRequest__Output {
    /**
     * Empty: the registry.
     */
    'subject': (string);
}
