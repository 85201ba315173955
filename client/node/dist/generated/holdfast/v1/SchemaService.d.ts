import type * as grpc from '@grpc/grpc-js';
import type { MethodDefinition } from '@grpc/proto-loader';
import type { CheckSchemaRequest as _holdfast_v1_CheckSchemaRequest, CheckSchemaRequest__Output as _holdfast_v1_CheckSchemaRequest__Output } from '../../holdfast/v1/CheckSchemaRequest';
import type { CheckSchemaResponse as _holdfast_v1_CheckSchemaResponse, CheckSchemaResponse__Output as _holdfast_v1_CheckSchemaResponse__Output } from '../../holdfast/v1/CheckSchemaResponse';
import type { DecodeValuesRequest as _holdfast_v1_DecodeValuesRequest, DecodeValuesRequest__Output as _holdfast_v1_DecodeValuesRequest__Output } from '../../holdfast/v1/DecodeValuesRequest';
import type { DecodeValuesResponse as _holdfast_v1_DecodeValuesResponse, DecodeValuesResponse__Output as _holdfast_v1_DecodeValuesResponse__Output } from '../../holdfast/v1/DecodeValuesResponse';
import type { DeleteSchemasRequest as _holdfast_v1_DeleteSchemasRequest, DeleteSchemasRequest__Output as _holdfast_v1_DeleteSchemasRequest__Output } from '../../holdfast/v1/DeleteSchemasRequest';
import type { DeleteSchemasResponse as _holdfast_v1_DeleteSchemasResponse, DeleteSchemasResponse__Output as _holdfast_v1_DeleteSchemasResponse__Output } from '../../holdfast/v1/DeleteSchemasResponse';
import type { GetSchemaRequest as _holdfast_v1_GetSchemaRequest, GetSchemaRequest__Output as _holdfast_v1_GetSchemaRequest__Output } from '../../holdfast/v1/GetSchemaRequest';
import type { GetSchemaResponse as _holdfast_v1_GetSchemaResponse, GetSchemaResponse__Output as _holdfast_v1_GetSchemaResponse__Output } from '../../holdfast/v1/GetSchemaResponse';
import type { GetSchemaSettingsRequest as _holdfast_v1_GetSchemaSettingsRequest, GetSchemaSettingsRequest__Output as _holdfast_v1_GetSchemaSettingsRequest__Output } from '../../holdfast/v1/GetSchemaSettingsRequest';
import type { GetSchemaSettingsResponse as _holdfast_v1_GetSchemaSettingsResponse, GetSchemaSettingsResponse__Output as _holdfast_v1_GetSchemaSettingsResponse__Output } from '../../holdfast/v1/GetSchemaSettingsResponse';
import type { ListSchemasRequest as _holdfast_v1_ListSchemasRequest, ListSchemasRequest__Output as _holdfast_v1_ListSchemasRequest__Output } from '../../holdfast/v1/ListSchemasRequest';
import type { ListSchemasResponse as _holdfast_v1_ListSchemasResponse, ListSchemasResponse__Output as _holdfast_v1_ListSchemasResponse__Output } from '../../holdfast/v1/ListSchemasResponse';
import type { LookUpSchemaRequest as _holdfast_v1_LookUpSchemaRequest, LookUpSchemaRequest__Output as _holdfast_v1_LookUpSchemaRequest__Output } from '../../holdfast/v1/LookUpSchemaRequest';
import type { LookUpSchemaResponse as _holdfast_v1_LookUpSchemaResponse, LookUpSchemaResponse__Output as _holdfast_v1_LookUpSchemaResponse__Output } from '../../holdfast/v1/LookUpSchemaResponse';
import type { MergeSchemasRequest as _holdfast_v1_MergeSchemasRequest, MergeSchemasRequest__Output as _holdfast_v1_MergeSchemasRequest__Output } from '../../holdfast/v1/MergeSchemasRequest';
import type { MergeSchemasResponse as _holdfast_v1_MergeSchemasResponse, MergeSchemasResponse__Output as _holdfast_v1_MergeSchemasResponse__Output } from '../../holdfast/v1/MergeSchemasResponse';
import type { RegisterSchemaRequest as _holdfast_v1_RegisterSchemaRequest, RegisterSchemaRequest__Output as _holdfast_v1_RegisterSchemaRequest__Output } from '../../holdfast/v1/RegisterSchemaRequest';
import type { RegisterSchemaResponse as _holdfast_v1_RegisterSchemaResponse, RegisterSchemaResponse__Output as _holdfast_v1_RegisterSchemaResponse__Output } from '../../holdfast/v1/RegisterSchemaResponse';
import type { UpdateSchemaSettingsRequest as _holdfast_v1_UpdateSchemaSettingsRequest, UpdateSchemaSettingsRequest__Output as _holdfast_v1_UpdateSchemaSettingsRequest__Output } from '../../holdfast/v1/UpdateSchemaSettingsRequest';
import type { UpdateSchemaSettingsResponse as _holdfast_v1_UpdateSchemaSettingsResponse, UpdateSchemaSettingsResponse__Output as _holdfast_v1_UpdateSchemaSettingsResponse__Output } from '../../holdfast/v1/UpdateSchemaSettingsResponse';
/**
 * The schema registry. A subject here is a named list of versions, and each version has
 * a schema. Equal schemas share an id, which records carry. Any node takes any request.
 *
 * The subjects T-key, T-value and pulsar:T take the permissions of the topic T. Others take
 * those of a topic with their name. Lists leave out what the caller may not see.
 */
export interface SchemaServiceClient extends grpc.Client {
    /**
     * Compares a schema with versions of a subject, and stores nothing.
     */
    CheckSchema(argument: _holdfast_v1_CheckSchemaRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_CheckSchemaResponse__Output>): grpc.ClientUnaryCall;
    CheckSchema(argument: _holdfast_v1_CheckSchemaRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_CheckSchemaResponse__Output>): grpc.ClientUnaryCall;
    CheckSchema(argument: _holdfast_v1_CheckSchemaRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_CheckSchemaResponse__Output>): grpc.ClientUnaryCall;
    CheckSchema(argument: _holdfast_v1_CheckSchemaRequest, callback: grpc.requestCallback<_holdfast_v1_CheckSchemaResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Compares a schema with versions of a subject, and stores nothing.
     */
    checkSchema(argument: _holdfast_v1_CheckSchemaRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_CheckSchemaResponse__Output>): grpc.ClientUnaryCall;
    checkSchema(argument: _holdfast_v1_CheckSchemaRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_CheckSchemaResponse__Output>): grpc.ClientUnaryCall;
    checkSchema(argument: _holdfast_v1_CheckSchemaRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_CheckSchemaResponse__Output>): grpc.ClientUnaryCall;
    checkSchema(argument: _holdfast_v1_CheckSchemaRequest, callback: grpc.requestCallback<_holdfast_v1_CheckSchemaResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Converts keys and values that begin with the id of a schema to JSON.
     */
    DecodeValues(argument: _holdfast_v1_DecodeValuesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_DecodeValuesResponse__Output>): grpc.ClientUnaryCall;
    DecodeValues(argument: _holdfast_v1_DecodeValuesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_DecodeValuesResponse__Output>): grpc.ClientUnaryCall;
    DecodeValues(argument: _holdfast_v1_DecodeValuesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_DecodeValuesResponse__Output>): grpc.ClientUnaryCall;
    DecodeValues(argument: _holdfast_v1_DecodeValuesRequest, callback: grpc.requestCallback<_holdfast_v1_DecodeValuesResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Converts keys and values that begin with the id of a schema to JSON.
     */
    decodeValues(argument: _holdfast_v1_DecodeValuesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_DecodeValuesResponse__Output>): grpc.ClientUnaryCall;
    decodeValues(argument: _holdfast_v1_DecodeValuesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_DecodeValuesResponse__Output>): grpc.ClientUnaryCall;
    decodeValues(argument: _holdfast_v1_DecodeValuesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_DecodeValuesResponse__Output>): grpc.ClientUnaryCall;
    decodeValues(argument: _holdfast_v1_DecodeValuesRequest, callback: grpc.requestCallback<_holdfast_v1_DecodeValuesResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Deletes one version, or all of a subject. Refuses versions that others refer to.
     */
    DeleteSchemas(argument: _holdfast_v1_DeleteSchemasRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_DeleteSchemasResponse__Output>): grpc.ClientUnaryCall;
    DeleteSchemas(argument: _holdfast_v1_DeleteSchemasRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_DeleteSchemasResponse__Output>): grpc.ClientUnaryCall;
    DeleteSchemas(argument: _holdfast_v1_DeleteSchemasRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_DeleteSchemasResponse__Output>): grpc.ClientUnaryCall;
    DeleteSchemas(argument: _holdfast_v1_DeleteSchemasRequest, callback: grpc.requestCallback<_holdfast_v1_DeleteSchemasResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Deletes one version, or all of a subject. Refuses versions that others refer to.
     */
    deleteSchemas(argument: _holdfast_v1_DeleteSchemasRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_DeleteSchemasResponse__Output>): grpc.ClientUnaryCall;
    deleteSchemas(argument: _holdfast_v1_DeleteSchemasRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_DeleteSchemasResponse__Output>): grpc.ClientUnaryCall;
    deleteSchemas(argument: _holdfast_v1_DeleteSchemasRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_DeleteSchemasResponse__Output>): grpc.ClientUnaryCall;
    deleteSchemas(argument: _holdfast_v1_DeleteSchemasRequest, callback: grpc.requestCallback<_holdfast_v1_DeleteSchemasResponse__Output>): grpc.ClientUnaryCall;
    /**
     * By id, or by subject and version.
     */
    GetSchema(argument: _holdfast_v1_GetSchemaRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_GetSchemaResponse__Output>): grpc.ClientUnaryCall;
    GetSchema(argument: _holdfast_v1_GetSchemaRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_GetSchemaResponse__Output>): grpc.ClientUnaryCall;
    GetSchema(argument: _holdfast_v1_GetSchemaRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_GetSchemaResponse__Output>): grpc.ClientUnaryCall;
    GetSchema(argument: _holdfast_v1_GetSchemaRequest, callback: grpc.requestCallback<_holdfast_v1_GetSchemaResponse__Output>): grpc.ClientUnaryCall;
    /**
     * By id, or by subject and version.
     */
    getSchema(argument: _holdfast_v1_GetSchemaRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_GetSchemaResponse__Output>): grpc.ClientUnaryCall;
    getSchema(argument: _holdfast_v1_GetSchemaRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_GetSchemaResponse__Output>): grpc.ClientUnaryCall;
    getSchema(argument: _holdfast_v1_GetSchemaRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_GetSchemaResponse__Output>): grpc.ClientUnaryCall;
    getSchema(argument: _holdfast_v1_GetSchemaRequest, callback: grpc.requestCallback<_holdfast_v1_GetSchemaResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Of the registry, or of a subject. The subject need not have versions.
     */
    GetSchemaSettings(argument: _holdfast_v1_GetSchemaSettingsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_GetSchemaSettingsResponse__Output>): grpc.ClientUnaryCall;
    GetSchemaSettings(argument: _holdfast_v1_GetSchemaSettingsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_GetSchemaSettingsResponse__Output>): grpc.ClientUnaryCall;
    GetSchemaSettings(argument: _holdfast_v1_GetSchemaSettingsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_GetSchemaSettingsResponse__Output>): grpc.ClientUnaryCall;
    GetSchemaSettings(argument: _holdfast_v1_GetSchemaSettingsRequest, callback: grpc.requestCallback<_holdfast_v1_GetSchemaSettingsResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Of the registry, or of a subject. The subject need not have versions.
     */
    getSchemaSettings(argument: _holdfast_v1_GetSchemaSettingsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_GetSchemaSettingsResponse__Output>): grpc.ClientUnaryCall;
    getSchemaSettings(argument: _holdfast_v1_GetSchemaSettingsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_GetSchemaSettingsResponse__Output>): grpc.ClientUnaryCall;
    getSchemaSettings(argument: _holdfast_v1_GetSchemaSettingsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_GetSchemaSettingsResponse__Output>): grpc.ClientUnaryCall;
    getSchemaSettings(argument: _holdfast_v1_GetSchemaSettingsRequest, callback: grpc.requestCallback<_holdfast_v1_GetSchemaSettingsResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Versions, in the order of their subjects and then of their numbers.
     */
    ListSchemas(argument: _holdfast_v1_ListSchemasRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ListSchemasResponse__Output>): grpc.ClientUnaryCall;
    ListSchemas(argument: _holdfast_v1_ListSchemasRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_ListSchemasResponse__Output>): grpc.ClientUnaryCall;
    ListSchemas(argument: _holdfast_v1_ListSchemasRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ListSchemasResponse__Output>): grpc.ClientUnaryCall;
    ListSchemas(argument: _holdfast_v1_ListSchemasRequest, callback: grpc.requestCallback<_holdfast_v1_ListSchemasResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Versions, in the order of their subjects and then of their numbers.
     */
    listSchemas(argument: _holdfast_v1_ListSchemasRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ListSchemasResponse__Output>): grpc.ClientUnaryCall;
    listSchemas(argument: _holdfast_v1_ListSchemasRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_ListSchemasResponse__Output>): grpc.ClientUnaryCall;
    listSchemas(argument: _holdfast_v1_ListSchemasRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ListSchemasResponse__Output>): grpc.ClientUnaryCall;
    listSchemas(argument: _holdfast_v1_ListSchemasRequest, callback: grpc.requestCallback<_holdfast_v1_ListSchemasResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Finds the version of a subject that has this schema.
     */
    LookUpSchema(argument: _holdfast_v1_LookUpSchemaRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_LookUpSchemaResponse__Output>): grpc.ClientUnaryCall;
    LookUpSchema(argument: _holdfast_v1_LookUpSchemaRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_LookUpSchemaResponse__Output>): grpc.ClientUnaryCall;
    LookUpSchema(argument: _holdfast_v1_LookUpSchemaRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_LookUpSchemaResponse__Output>): grpc.ClientUnaryCall;
    LookUpSchema(argument: _holdfast_v1_LookUpSchemaRequest, callback: grpc.requestCallback<_holdfast_v1_LookUpSchemaResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Finds the version of a subject that has this schema.
     */
    lookUpSchema(argument: _holdfast_v1_LookUpSchemaRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_LookUpSchemaResponse__Output>): grpc.ClientUnaryCall;
    lookUpSchema(argument: _holdfast_v1_LookUpSchemaRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_LookUpSchemaResponse__Output>): grpc.ClientUnaryCall;
    lookUpSchema(argument: _holdfast_v1_LookUpSchemaRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_LookUpSchemaResponse__Output>): grpc.ClientUnaryCall;
    lookUpSchema(argument: _holdfast_v1_LookUpSchemaRequest, callback: grpc.requestCallback<_holdfast_v1_LookUpSchemaResponse__Output>): grpc.ClientUnaryCall;
    /**
     * For restores and mirrors: adds rows of another registry, in any mode. It fails with
     * SCHEMA_CONFLICT, and adds none, if an id or a version has another schema. Needs the
     * permission to alter the cluster.
     */
    MergeSchemas(argument: _holdfast_v1_MergeSchemasRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_MergeSchemasResponse__Output>): grpc.ClientUnaryCall;
    MergeSchemas(argument: _holdfast_v1_MergeSchemasRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_MergeSchemasResponse__Output>): grpc.ClientUnaryCall;
    MergeSchemas(argument: _holdfast_v1_MergeSchemasRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_MergeSchemasResponse__Output>): grpc.ClientUnaryCall;
    MergeSchemas(argument: _holdfast_v1_MergeSchemasRequest, callback: grpc.requestCallback<_holdfast_v1_MergeSchemasResponse__Output>): grpc.ClientUnaryCall;
    /**
     * For restores and mirrors: adds rows of another registry, in any mode. It fails with
     * SCHEMA_CONFLICT, and adds none, if an id or a version has another schema. Needs the
     * permission to alter the cluster.
     */
    mergeSchemas(argument: _holdfast_v1_MergeSchemasRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_MergeSchemasResponse__Output>): grpc.ClientUnaryCall;
    mergeSchemas(argument: _holdfast_v1_MergeSchemasRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_MergeSchemasResponse__Output>): grpc.ClientUnaryCall;
    mergeSchemas(argument: _holdfast_v1_MergeSchemasRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_MergeSchemasResponse__Output>): grpc.ClientUnaryCall;
    mergeSchemas(argument: _holdfast_v1_MergeSchemasRequest, callback: grpc.requestCallback<_holdfast_v1_MergeSchemasResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Adds a version, unless the subject has this schema. So the call can be repeated.
     */
    RegisterSchema(argument: _holdfast_v1_RegisterSchemaRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_RegisterSchemaResponse__Output>): grpc.ClientUnaryCall;
    RegisterSchema(argument: _holdfast_v1_RegisterSchemaRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_RegisterSchemaResponse__Output>): grpc.ClientUnaryCall;
    RegisterSchema(argument: _holdfast_v1_RegisterSchemaRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_RegisterSchemaResponse__Output>): grpc.ClientUnaryCall;
    RegisterSchema(argument: _holdfast_v1_RegisterSchemaRequest, callback: grpc.requestCallback<_holdfast_v1_RegisterSchemaResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Adds a version, unless the subject has this schema. So the call can be repeated.
     */
    registerSchema(argument: _holdfast_v1_RegisterSchemaRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_RegisterSchemaResponse__Output>): grpc.ClientUnaryCall;
    registerSchema(argument: _holdfast_v1_RegisterSchemaRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_RegisterSchemaResponse__Output>): grpc.ClientUnaryCall;
    registerSchema(argument: _holdfast_v1_RegisterSchemaRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_RegisterSchemaResponse__Output>): grpc.ClientUnaryCall;
    registerSchema(argument: _holdfast_v1_RegisterSchemaRequest, callback: grpc.requestCallback<_holdfast_v1_RegisterSchemaResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Sets or clears settings of the registry, or of a subject.
     */
    UpdateSchemaSettings(argument: _holdfast_v1_UpdateSchemaSettingsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_UpdateSchemaSettingsResponse__Output>): grpc.ClientUnaryCall;
    UpdateSchemaSettings(argument: _holdfast_v1_UpdateSchemaSettingsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_UpdateSchemaSettingsResponse__Output>): grpc.ClientUnaryCall;
    UpdateSchemaSettings(argument: _holdfast_v1_UpdateSchemaSettingsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_UpdateSchemaSettingsResponse__Output>): grpc.ClientUnaryCall;
    UpdateSchemaSettings(argument: _holdfast_v1_UpdateSchemaSettingsRequest, callback: grpc.requestCallback<_holdfast_v1_UpdateSchemaSettingsResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Sets or clears settings of the registry, or of a subject.
     */
    updateSchemaSettings(argument: _holdfast_v1_UpdateSchemaSettingsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_UpdateSchemaSettingsResponse__Output>): grpc.ClientUnaryCall;
    updateSchemaSettings(argument: _holdfast_v1_UpdateSchemaSettingsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_UpdateSchemaSettingsResponse__Output>): grpc.ClientUnaryCall;
    updateSchemaSettings(argument: _holdfast_v1_UpdateSchemaSettingsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_UpdateSchemaSettingsResponse__Output>): grpc.ClientUnaryCall;
    updateSchemaSettings(argument: _holdfast_v1_UpdateSchemaSettingsRequest, callback: grpc.requestCallback<_holdfast_v1_UpdateSchemaSettingsResponse__Output>): grpc.ClientUnaryCall;
}
/**
 * The schema registry. A subject here is a named list of versions, and each version has
 * a schema. Equal schemas share an id, which records carry. Any node takes any request.
 *
 * The subjects T-key, T-value and pulsar:T take the permissions of the topic T. Others take
 * those of a topic with their name. Lists leave out what the caller may not see.
 */
export interface SchemaServiceHandlers extends grpc.UntypedServiceImplementation {
    /**
     * Compares a schema with versions of a subject, and stores nothing.
     */
    CheckSchema: grpc.handleUnaryCall<_holdfast_v1_CheckSchemaRequest__Output, _holdfast_v1_CheckSchemaResponse>;
    /**
     * Converts keys and values that begin with the id of a schema to JSON.
     */
    DecodeValues: grpc.handleUnaryCall<_holdfast_v1_DecodeValuesRequest__Output, _holdfast_v1_DecodeValuesResponse>;
    /**
     * Deletes one version, or all of a subject. Refuses versions that others refer to.
     */
    DeleteSchemas: grpc.handleUnaryCall<_holdfast_v1_DeleteSchemasRequest__Output, _holdfast_v1_DeleteSchemasResponse>;
    /**
     * By id, or by subject and version.
     */
    GetSchema: grpc.handleUnaryCall<_holdfast_v1_GetSchemaRequest__Output, _holdfast_v1_GetSchemaResponse>;
    /**
     * Of the registry, or of a subject. The subject need not have versions.
     */
    GetSchemaSettings: grpc.handleUnaryCall<_holdfast_v1_GetSchemaSettingsRequest__Output, _holdfast_v1_GetSchemaSettingsResponse>;
    /**
     * Versions, in the order of their subjects and then of their numbers.
     */
    ListSchemas: grpc.handleUnaryCall<_holdfast_v1_ListSchemasRequest__Output, _holdfast_v1_ListSchemasResponse>;
    /**
     * Finds the version of a subject that has this schema.
     */
    LookUpSchema: grpc.handleUnaryCall<_holdfast_v1_LookUpSchemaRequest__Output, _holdfast_v1_LookUpSchemaResponse>;
    /**
     * For restores and mirrors: adds rows of another registry, in any mode. It fails with
     * SCHEMA_CONFLICT, and adds none, if an id or a version has another schema. Needs the
     * permission to alter the cluster.
     */
    MergeSchemas: grpc.handleUnaryCall<_holdfast_v1_MergeSchemasRequest__Output, _holdfast_v1_MergeSchemasResponse>;
    /**
     * Adds a version, unless the subject has this schema. So the call can be repeated.
     */
    RegisterSchema: grpc.handleUnaryCall<_holdfast_v1_RegisterSchemaRequest__Output, _holdfast_v1_RegisterSchemaResponse>;
    /**
     * Sets or clears settings of the registry, or of a subject.
     */
    UpdateSchemaSettings: grpc.handleUnaryCall<_holdfast_v1_UpdateSchemaSettingsRequest__Output, _holdfast_v1_UpdateSchemaSettingsResponse>;
}
export interface SchemaServiceDefinition extends grpc.ServiceDefinition {
    CheckSchema: MethodDefinition<_holdfast_v1_CheckSchemaRequest, _holdfast_v1_CheckSchemaResponse, _holdfast_v1_CheckSchemaRequest__Output, _holdfast_v1_CheckSchemaResponse__Output>;
    DecodeValues: MethodDefinition<_holdfast_v1_DecodeValuesRequest, _holdfast_v1_DecodeValuesResponse, _holdfast_v1_DecodeValuesRequest__Output, _holdfast_v1_DecodeValuesResponse__Output>;
    DeleteSchemas: MethodDefinition<_holdfast_v1_DeleteSchemasRequest, _holdfast_v1_DeleteSchemasResponse, _holdfast_v1_DeleteSchemasRequest__Output, _holdfast_v1_DeleteSchemasResponse__Output>;
    GetSchema: MethodDefinition<_holdfast_v1_GetSchemaRequest, _holdfast_v1_GetSchemaResponse, _holdfast_v1_GetSchemaRequest__Output, _holdfast_v1_GetSchemaResponse__Output>;
    GetSchemaSettings: MethodDefinition<_holdfast_v1_GetSchemaSettingsRequest, _holdfast_v1_GetSchemaSettingsResponse, _holdfast_v1_GetSchemaSettingsRequest__Output, _holdfast_v1_GetSchemaSettingsResponse__Output>;
    ListSchemas: MethodDefinition<_holdfast_v1_ListSchemasRequest, _holdfast_v1_ListSchemasResponse, _holdfast_v1_ListSchemasRequest__Output, _holdfast_v1_ListSchemasResponse__Output>;
    LookUpSchema: MethodDefinition<_holdfast_v1_LookUpSchemaRequest, _holdfast_v1_LookUpSchemaResponse, _holdfast_v1_LookUpSchemaRequest__Output, _holdfast_v1_LookUpSchemaResponse__Output>;
    MergeSchemas: MethodDefinition<_holdfast_v1_MergeSchemasRequest, _holdfast_v1_MergeSchemasResponse, _holdfast_v1_MergeSchemasRequest__Output, _holdfast_v1_MergeSchemasResponse__Output>;
    RegisterSchema: MethodDefinition<_holdfast_v1_RegisterSchemaRequest, _holdfast_v1_RegisterSchemaResponse, _holdfast_v1_RegisterSchemaRequest__Output, _holdfast_v1_RegisterSchemaResponse__Output>;
    UpdateSchemaSettings: MethodDefinition<_holdfast_v1_UpdateSchemaSettingsRequest, _holdfast_v1_UpdateSchemaSettingsResponse, _holdfast_v1_UpdateSchemaSettingsRequest__Output, _holdfast_v1_UpdateSchemaSettingsResponse__Output>;
}
