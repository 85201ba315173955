export interface SchemaReference {
    /**
     * As the text names it: a type of Avro, an import of Protobuf, or a $ref.
     */
    'name'?: (string);
    'subject'?: (string);
    /**
     * 0 in a request: the version that is the latest now.
     */
    'version'?: (number);
}
export interface SchemaReference__Output {
    /**
     * As the text names it: a type of Avro, an import of Protobuf, or a $ref.
     */
    'name': (string);
    'subject': (string);
    /**
     * 0 in a request: the version that is the latest now.
     */
    'version': (number);
}
