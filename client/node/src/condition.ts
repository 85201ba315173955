/** Lets tasks wait until another task has changed some state. */
export class Condition {
  readonly #waiters: (() => void)[] = [];

  wait(): Promise<void> {
    return new Promise((resolve) => this.#waiters.push(resolve));
  }

  readonly notify = (): void => this.#waiters.splice(0).forEach((resolve) => resolve());
}
