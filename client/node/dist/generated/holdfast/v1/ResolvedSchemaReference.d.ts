export interface ResolvedSchemaReference {
    'name'?: (string);
    /**
     * As it is stored.
     */
    'text'?: (string);
}
export interface ResolvedSchemaReference__Output {
    'name': (string);
    /**
     * As it is stored.
     */
    'text': (string);
}
