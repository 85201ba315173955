import { html } from './html.js';

const exact = new Intl.NumberFormat('en');
const brief = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 });
const few = new Intl.NumberFormat('en', { maximumSignificantDigits: 3 });
const exactTime = new Intl.DateTimeFormat('en-CA', {
  year: 'numeric', month: '2-digit', day: '2-digit', hour: '2-digit', minute: '2-digit', second: '2-digit',
  fractionalSecondDigits: 3, hour12: false, timeZoneName: 'short',
});

/** 12,345 */
export const count = (number) => exact.format(typeof number === 'string' ? BigInt(number) : number);

/** "1 record", "2 records" */
export const counted = (number, noun, plural = `${noun}s`) => `${count(number)} ${Number(number) === 1 ? noun : plural}`;

/** The difference of two uint64, which come as text. */
export const minus = (a, b) => Number(BigInt(a ?? 0) - BigInt(b ?? 0));

/** 1.21 MiB */
export function bytes(number) {
  let value = Number(number);
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];
  let unit = 0;
  while (Math.abs(value) >= 1000 && unit < units.length - 1) {
    value /= 1024;
    unit++;
  }
  return `${few.format(value)} ${units[unit]}`;
}

/** 1.2K/s, or a dash if the rate is not known yet */
export const perSecond = (number) => (number === undefined ? '–' : `${number > 0 && number < 0.1 ? '<0.1' : brief.format(round(number))}/s`);

const round = (number) => (number < 10 ? Math.round(number * 10) / 10 : Math.round(number));

export const percent = (share) => `${Math.round(100 * share)} %`;

/** Seconds of a duration as the API writes it, such as "3.5s". */
export const seconds = (text) => (text === undefined || text === null ? undefined : Number(text.slice(0, -1)));

/** 3 min 20 s */
export function duration(number) {
  if (number < 1) {
    return `${Math.round(number * 1000)} ms`;
  }
  const units = [['d', 86_400], ['h', 3_600], ['min', 60], ['s', 1]];
  const first = Math.max(0, units.findIndex(([, size]) => number >= size));
  let left = Math.round(number);
  return units.slice(first, first + 2).flatMap(([name, size]) => {
    const whole = Math.floor(left / size);
    left -= whole * size;
    return whole === 0 ? [] : [`${whole} ${name}`];
  }).join(' ');
}

/** When a group will have caught up in all its partitions, as their leaders predict it; undefined if one has no forecast. */
export function forecast(partitions) {
  const longest = Math.max(0, ...partitions.map((one) => seconds(one.drain) ?? Infinity));
  return longest === Infinity ? undefined : longest;
}

/** The shortest form that the command line understands: 7d, 90s, 1500ms. */
export function span(number) {
  const ms = Math.round(number * 1000);
  const [unit, size] = [['d', 86_400_000], ['h', 3_600_000], ['m', 60_000], ['s', 1_000]]
    .find(([, size]) => ms > 0 && ms % size === 0) ?? ['ms', 1];
  return `${ms / size}${unit}`;
}

/** A relative time, with the exact one on hover. */
export function time(value) {
  if (!value) {
    return '';
  }
  const date = new Date(value);
  if (Number.isNaN(date.getTime())) {
    return value; // a producer can choose a year that browsers do not have
  }
  const passed = (Date.now() - date.getTime()) / 1000;
  const text = Math.abs(passed) < 1 ? 'now' : passed > 0 ? `${duration(passed)} ago` : `in ${duration(-passed)}`;
  return html`<time datetime=${date.toISOString()} title=${exactTime.format(date)}>${text}</time>`;
}

/** The time of the day, or the date if it was another day. With the exact one on hover. */
export function moment(value) {
  const date = new Date(value);
  const text = date.toDateString() === new Date().toDateString()
    ? `${clock(value)}.${String(date.getMilliseconds()).padStart(3, '0')}`
    : `${date.toLocaleDateString('en-CA')} ${clock(value).slice(0, 5)}`;
  return html`<time datetime=${date.toISOString()} title=${exactTime.format(date)}>${text}</time>`;
}

export const clock = (value) => new Date(value).toLocaleTimeString('en-GB');

/** READY becomes "ready". */
export const words = (name) => name.toLowerCase().replaceAll('_', ' ');

/** The form of a size that the command line understands. */
export function size(number) {
  const [unit, factor] = [['GiB', 1024 ** 3], ['MiB', 1024 ** 2], ['KiB', 1024]]
    .find(([, factor]) => number > 0 && number % factor === 0) ?? ['', 1];
  return `${number / factor}${unit}`;
}
