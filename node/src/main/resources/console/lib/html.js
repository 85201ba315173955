// The version of lit-html is named only here and in the pom.
import { Directive, PartType, directive } from '/webjars/lit-html/3.3.2/directive.js';
import {
  getCommittedValue, insertPart, removePart, setChildPartValue, setCommittedValue,
} from '/webjars/lit-html/3.3.2/directive-helpers.js';
import { html as litHtml, noChange } from '/webjars/lit-html/3.3.2/lit-html.js';
import { byDirection, isPlain, printable } from './printable.js';

export { until } from '/webjars/lit-html/3.3.2/directives/until.js';
export { nothing, render } from '/webjars/lit-html/3.3.2/lit-html.js';

/** Makes text printable where people read it, and isolates its direction. Links and the values of inputs keep their characters. */
const usersText = directive(class extends Directive {
  update(part, [value]) {
    return part.type === PartType.CHILD ? this.render(value) : part.name === 'title' ? printable(String(value)) : value;
  }

  render(value) {
    if (typeof value !== 'string') {
      return Array.isArray(value) ? value.map((item) => this.render(item)) : value;
    }
    return byDirection(printable(value)).map((text, i) => (i % 2 === 0 ? text : litHtml`<bdi>${text}</bdi>`));
  }
});

/** @type {(value: unknown) => boolean} */
const needsCare = (value) => (typeof value === 'string' ? !isPlain(value) : Array.isArray(value) && value.some(needsCare));

/**
 * The template of all pages. No text in it can change the direction of another, so a page need not know which values come from users.
 * @type {(strings: TemplateStringsArray, ...values: unknown[]) => object}
 */
export const html = (strings, ...values) => litHtml(strings, ...values.map((value) => (needsCare(value) ? usersText(value) : value)));

/**
 * A list whose items keep their elements while others come and go. The directive of lit-html with this name leaves a comment in the page
 * for each item that it removes (issue 5298), so the page of a live topic would grow forever.
 */
class Repeat extends Directive {
  #keys = [];

  render(items, key, template) {
    return items.map((item) => template(item));
  }

  update(list, [items, key, template]) {
    const before = this.#keys;
    this.#keys = items.map((item) => key(item));
    const parts = getCommittedValue(list);
    if (!Array.isArray(parts)) {
      return this.render(items, key, template);
    }
    const wanted = new Set(this.#keys);
    const kept = new Map();
    parts.forEach((part, i) => {
      if (wanted.has(before[i])) {
        kept.set(before[i], part);
      } else {
        const end = part.endNode;
        removePart(part);
        end.remove();
      }
    });
    // From the last one, because a part can only be put before another.
    const now = [];
    for (let i = items.length - 1; i >= 0; i--) {
      now[i] = setChildPartValue(insertPart(list, now[i + 1], kept.get(this.#keys[i])), template(items[i]));
    }
    setCommittedValue(list, now);
    return noChange;
  }
}

/** @type {<T>(items: T[], key: (item: T) => unknown, template: (item: T) => unknown) => unknown} the keys of the items differ */
export const repeat = directive(Repeat);
