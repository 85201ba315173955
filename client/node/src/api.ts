// The calls of the gRPC API, with their types and codecs.
import { Enum, type INamespace, Root, Type } from 'protobufjs';
import type { Duration__Output as Duration } from './generated/google/protobuf/Duration';
import type { QueueServiceDefinition } from './generated/holdfast/v1/QueueService';
import type { Record as ApiRecord } from './generated/holdfast/v1/Record';
import type { RecordServiceDefinition } from './generated/holdfast/v1/RecordService';
import type { TopicServiceDefinition } from './generated/holdfast/v1/TopicService';
import { SCHEMA } from './generated/schema';

export interface Method<Request, Response> {
  path: string;
  requestStream: boolean;
  requestSerialize: (request: Request) => Buffer;
  responseDeserialize: (bytes: Buffer) => Response;
}

const root = Root.fromJSON(JSON.parse(SCHEMA) as INamespace).resolveAll();

/** The conversions for which build.mjs generates the types. */
export const CONVERSIONS = { longs: Number, enums: String, defaults: true };

// Stored records stay as they are decoded, which saves a copy of each. Their 64-bit fields are then a Long: see toNumber.
root.lookupType('holdfast.v1.StoredRecord').setup().toObject = (message) => message;

export const toNumber = (value: number | { toNumber(): number }): number => (typeof value === 'number' ? value : value.toNumber());

function service(name: string): unknown {
  return Object.fromEntries(root.lookupService(name).methodsArray.map((method) => {
    const [request, response] = [method.resolvedRequestType!, method.resolvedResponseType!];
    return [method.name, {
      path: `/${name}/${method.name}`,
      requestStream: method.requestStream,
      requestSerialize: (message: object) => request.encode(request.fromObject(message)).finish(),
      responseDeserialize: (bytes: Buffer) => response.toObject(response.decode(bytes), CONVERSIONS),
    }];
  }));
}

export const RecordService = service('holdfast.v1.RecordService') as RecordServiceDefinition;
export const QueueService = service('holdfast.v1.QueueService') as QueueServiceDefinition;
export const TopicService = service('holdfast.v1.TopicService') as TopicServiceDefinition;

const ProduceRequest = root.lookupType('holdfast.v1.ProduceRequest');

/** A request with only this record. Protobuf merges messages that follow each other. */
export const encodeRecord = (record: ApiRecord): Uint8Array => ProduceRequest.encode({ records: [record] }).finish();

/** Refuses what the codec would drop or change silently, such as a misspelled setting. */
export function checkMessage(typeName: string, message: unknown): void {
  const type = root.lookupType(typeName);
  const names = Object.keys(type.fields);
  if (typeof message !== 'object' || !message) throw new TypeError(`a ${type.name} is an object with ${names.join(', ')}`);
  checkNames(message, names);
  for (const [name, value] of Object.entries(message)) {
    const { resolvedType, type: scalar } = type.fields[name];
    if (value == null) continue;
    if (resolvedType instanceof Type) checkMessage(resolvedType.fullName, value);
    else if (resolvedType instanceof Enum) checkNames({ [resolvedType.valuesById[Number(value)] ?? value]: 0 }, Object.keys(resolvedType.values));
    else if (scalar.includes('int')) checkInteger(name, Number(value), 0, scalar.endsWith('64') ? Number.MAX_SAFE_INTEGER : undefined);
    else if (scalar === 'bool' && typeof value !== 'boolean') throw new TypeError(`${name} must be true or false`);
  }
}

export function checkNames(object: object, names: readonly string[]): void {
  for (const name in object) {
    if (!names.includes(name)) throw new TypeError(`'${name}' is not one of ${names.join(', ')}`);
  }
}

export function checkStrings(values: Record<string, unknown>): void {
  for (const [name, value] of Object.entries(values)) {
    if (typeof value !== 'string') throw new TypeError(`${name} must be a string`);
  }
}

export function checkInteger(name: string, value: number, min: number, max = 2 ** 31 - 1): number {
  if (Number.isInteger(value) && value >= min && value <= max) return value;
  throw new RangeError(`${name} must be an integer from ${min} to ${max}, not ${value}`);
}

/** For durations and timestamps. */
export function fromMillis(time: number | Date | undefined): Duration | undefined {
  if (time === undefined) return undefined;
  if (!(Math.abs(+time) <= Number.MAX_SAFE_INTEGER)) throw new RangeError(`'${String(time)}' is not a valid time`);
  const seconds = Math.floor(+time / 1000);
  return { seconds, nanos: Math.floor(+time - seconds * 1000) * 1e6 };
}

export const toMillis = (time: Duration | null): number => (time ? toNumber(time.seconds) * 1000 + Math.floor(time.nanos / 1e6) : 0);
