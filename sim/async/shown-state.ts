/** The function that `node.show` has received. A check that reads a missing field of its result would pass without a word. */
import { SetUpError } from '../base/errors.ts';
import { isObject } from '../base/objects.ts';
import { isInstance } from '../base/values/kinds.ts';
import type { NodeLoop } from './node-loop.ts';
import { isPromise } from './payloads.ts';

export const SHOW_REMEDY = 'a function that only returns the state: keep it in a variable, or show the object itself';

/** Matches the source of a function that may return a value. */
const RETURNS = /\breturn\b|^[^{]*=>\s*[^\s{]|^\([^]*?\)\s*=>\s*[^\s{]|\[native code\]/;

export class ShownState {
  private readonly loop: NodeLoop;
  private readonly stateOf: () => unknown;
  private readonly site: Error | undefined;
  private isChecked = false;

  constructor(loop: NodeLoop, stateOf: () => unknown) {
    this.loop = loop;
    this.stateOf = stateOf;
    this.site = loop.site();
  }

  read(): unknown {
    const { stateOf } = this;
    const state = stateOf();
    if (isObject(state) && 'then' in state && isPromise(state))
      throw new SetUpError(`node.show of ${this.loop.node.id}`, 'a promise', SHOW_REMEDY);
    if (!this.isChecked) this.check(state);
    return state;
  }

  private check(state: unknown): void {
    const { loop, stateOf, site } = this;
    this.isChecked = true;
    if (state === undefined && !RETURNS.test(String(stateOf)))
      loop.noteMisuse(
        'show',
        'the function of node.show has no return, so checks see no state: write () => ({ … })',
        site,
      );
    if (!isObject(state) || isInstance(state)) return;
    // A promise that differs in a second call is the result of an async function.
    for (const [field, { value }] of Object.entries(Object.getOwnPropertyDescriptors(state)))
      if (isPromise(value) && value !== Reflect.get(Object(stateOf()), field))
        loop.noteMisuse(
          `show ${field}`,
          `the field ${field} of node.show is a promise, which no check can read: show its value`,
          site,
        );
  }
}
