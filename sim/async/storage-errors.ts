/** Recognises the errors that a failure of a node's own storage has caused. Code need not catch them, so they are no finding. */
import { ConfigError } from '../base/errors.ts';
import { errorsIn, programmingErrorIn } from '../base/programming-error.ts';
import type { NodeLoop } from './node-loop.ts';

export class StorageErrors {
  private readonly loop: NodeLoop;
  private readonly texts = new Set<string>();
  /** The number of the event in which the node's code got the last failure. */
  private lastEvent = -1;

  constructor(loop: NodeLoop) {
    this.loop = loop;
  }

  get hasOccurred(): boolean {
    return this.texts.size > 0;
  }

  /** Call it in the turn in which the node's code gets a failure. `text` is its message or its name. */
  add(text: string): void {
    this.texts.add(text);
    this.lastEvent = this.loop.node.world.dispatched;
  }

  /** Returns whether an error is a failure, wraps or quotes one, or is thrown in the turn of one. A programming error never is. */
  explain(thrown: unknown): boolean {
    if (!this.hasOccurred || thrown instanceof ConfigError || programmingErrorIn(thrown) !== undefined) return false;
    if (this.lastEvent === this.loop.node.world.dispatched) return true;
    const quotes = ({ name, message }: Partial<Error>): boolean =>
      [...this.texts].some((text) => name === text || (typeof message === 'string' && message.includes(text)));
    return errorsIn(thrown).some(quotes);
  }
}
