export interface SchemaIncompatibility {
    /**
     * The version that was compared.
     */
    'version'?: (number);
    /**
     * A path of names. Empty: the whole schema.
     */
    'field'?: (string);
    /**
     * A whole sentence, with the version, the direction, the field and the reason.
     */
    'message'?: (string);
}
export interface SchemaIncompatibility__Output {
    /**
     * The version that was compared.
     */
    'version': (number);
    /**
     * A path of names. Empty: the whole schema.
     */
    'field': (string);
    /**
     * A whole sentence, with the version, the direction, the field and the reason.
     */
    'message': (string);
}
