import type { SchemaView as _holdfast_v1_SchemaView, SchemaView__Output as _holdfast_v1_SchemaView__Output } from '../../holdfast/v1/SchemaView';
export interface ListSchemasRequest {
    /**
     * Only this subject. Fails with SCHEMA_NOT_FOUND if it has no version, unless `id` or
     * `referenced_subject` is set.
     */
    'subject'?: (string);
    'subjectPrefix'?: (string);
    /**
     * Only versions with this id. Fails with SCHEMA_NOT_FOUND if no schema has it.
     */
    'id'?: (number);
    /**
     * Only versions that refer directly to a version of this subject. Fails with
     * SCHEMA_NOT_FOUND if that version does not exist.
     */
    'referencedSubject'?: (string);
    /**
     * 0: the latest.
     */
    'referencedVersion'?: (number);
    /**
     * One version for each subject, which makes it a list of subjects. That version is a
     * deleted one only if all of the subject are.
     */
    'latestOnly'?: (boolean);
    'includeDeleted'?: (boolean);
    'view'?: (_holdfast_v1_SchemaView);
    /**
     * 0: 1,000, which is also the most. A page has fewer if they are large.
     */
    'pageSize'?: (number);
    /**
     * From the page before. Empty: the first page.
     */
    'pageToken'?: (string);
}
export interface ListSchemasRequest__Output {
    /**
     * Only this subject. Fails with SCHEMA_NOT_FOUND if it has no version, unless `id` or
     * `referenced_subject` is set.
     */
    'subject': (string);
    'subjectPrefix': (string);
    /**
     * Only versions with this id. Fails with SCHEMA_NOT_FOUND if no schema has it.
     */
    'id': (number);
    /**
     * Only versions that refer directly to a version of this subject. Fails with
     * SCHEMA_NOT_FOUND if that version does not exist.
     */
    'referencedSubject': (string);
    /**
     * 0: the latest.
     */
    'referencedVersion': (number);
    /**
     * One version for each subject, which makes it a list of subjects. That version is a
     * deleted one only if all of the subject are.
     */
    'latestOnly': (boolean);
    'includeDeleted': (boolean);
    'view': (_holdfast_v1_SchemaView__Output);
    /**
     * 0: 1,000, which is also the most. A page has fewer if they are large.
     */
    'pageSize': (number);
    /**
     * From the page before. Empty: the first page.
     */
    'pageToken': (string);
}
