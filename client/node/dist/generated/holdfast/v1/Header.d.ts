export interface Header {
    'name'?: (string);
    'value'?: (Buffer | Uint8Array | string);
    /**
     * The header has no value, which for Kafka's clients and the Java client differs
     * from an empty one. `value` is then empty.
     */
    'noValue'?: (boolean);
    '_noValue'?: "noValue";
}
export interface Header__Output {
    'name': (string);
    'value': (Buffer);
    /**
     * The header has no value, which for Kafka's clients and the Java client differs
     * from an empty one. `value` is then empty.
     */
    'noValue'?: (boolean);
}
