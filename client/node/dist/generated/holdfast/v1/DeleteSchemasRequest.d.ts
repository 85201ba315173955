export interface DeleteSchemasRequest {
    'subject'?: (string);
    /**
     * 0: the latest. Absent: all versions, and with `permanent` the subject's settings.
     */
    'version'?: (number);
    /**
     * Removes versions that are softly deleted. Records become unreadable when the last
     * version with their id is removed. No other schema gets that id.
     */
    'permanent'?: (boolean);
    '_version'?: "version";
}
export interface DeleteSchemasRequest__Output {
    'subject': (string);
    /**
     * 0: the latest. Absent: all versions, and with `permanent` the subject's settings.
     */
    'version'?: (number);
    /**
     * Removes versions that are softly deleted. Records become unreadable when the last
     * version with their id is removed. No other schema gets that id.
     */
    'permanent': (boolean);
}
