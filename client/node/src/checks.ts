// Checks of arguments, for programs that no compiler has checked.
import { inspect } from 'node:util';
import { isDate } from 'node:util/types';

const KINDS = {
  any: () => true,
  array: Array.isArray,
  boolean: (value: unknown) => typeof value === 'boolean',
  function: (value: unknown) => typeof value === 'function',
  /** Not an array, a Date, a Map or a promise. */
  object: (value: unknown) => Object.prototype.toString.call(value) === '[object Object]',
  AbortSignal: (value: unknown) => typeof (value as AbortSignal | undefined)?.aborted === 'boolean',
  string: (value: unknown) => typeof value === 'string',
};

export type Kind = keyof typeof KINDS;

/** 1973. A smaller number is a delay, or a time in seconds. */
const TIME_MIN_MS = 1e11;

/** Leaves out the text of strings, which can be secret. */
const show = (value: unknown): string => (typeof value === 'string' ? 'a string' : inspect(value, { depth: -1 }));

export function check(name: string, value: unknown, kind: Kind): void {
  if (!KINDS[kind](value)) throw new TypeError(`${name} must be ${/^[aeiou]/i.test(kind) ? 'an' : 'a'} ${kind}, not ${show(value)}`);
}

export function checkNames(object: unknown, names: readonly string[]): asserts object is object {
  if (!KINDS.object(object)) throw new TypeError(`give an object with some of ${names.join(', ')}, not ${show(object)}`);
  for (const name in object as object) {
    if (!names.includes(name)) throw new TypeError(`'${name}' is not one of ${names.join(', ')}`);
  }
}

export function checkOptions<Options extends object>(options: Options, kinds: Record<keyof Options, Kind>): void {
  checkNames(options, Object.keys(kinds));
  for (const name in options) if (options[name] != null) check(name, options[name], kinds[name]);
}

export function checkInteger(name: string, value: unknown, min: number, max = 2 ** 31 - 1): number {
  if (typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max) return value;
  throw new RangeError(`${name} must be an integer from ${min} to ${max}, not ${show(value)}`);
}

/** For a number from an environment variable. */
export const fromText = (value: unknown): unknown => (typeof value === 'string' && value.trim() ? Number(value) : value);

export function checkMillis(name: string, value: unknown, min = 0, max = 2 ** 31 - 1): number | undefined {
  const millis = fromText(value);
  if (millis == null) return undefined;
  if (typeof millis === 'number' && millis >= min && millis <= max) return millis;
  throw new RangeError(`${name} must be a number of milliseconds from ${min} to ${max}, not ${show(millis)}`);
}

/** Returns the milliseconds since 1970. */
export function checkTime(name: string, value: unknown): number | undefined {
  if (value == null) return undefined;
  const time = isDate(value) ? value.getTime() : typeof value === 'number' && value >= TIME_MIN_MS ? value : NaN;
  if (!(time <= Number.MAX_SAFE_INTEGER)) throw new TypeError(`${name} must be a valid Date, not ${show(value)}`);
  return time;
}

export function checkDeliverAt(value: unknown): number | undefined {
  const time = isDate(value) ? value.getTime() : value;
  if (typeof time === 'number' && time > 0 && time < TIME_MIN_MS) {
    throw new RangeError(`deliverAt is in ${new Date(time).getUTCFullYear()}: give the Date of the delivery, or use delayMs`);
  }
  return checkTime('deliverAt', value);
}

/** One string, or several. */
export function checkStrings(name: string, value: string | Iterable<string>): string[] {
  const strings = typeof value === 'object' && value && Symbol.iterator in value ? [...value] : [value];
  if (!strings.length) throw new RangeError(`give at least one ${name}`);
  for (const string of strings) check(`a ${name}`, string, 'string');
  return strings;
}
