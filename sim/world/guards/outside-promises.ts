/** Finds the promises for which an async node waits although they are not a node's, such as one that a module has created. */
import { Existing } from '../../base/attachment.ts';
import { sourceLine } from '../../base/source-line.ts';
import { actorWarning, type ActorWarning } from './actor-warning.ts';
import { nodeModule } from '../host/calls.ts';
import type { SimulatedHost } from '../host/simulated-host.ts';

const TEXT =
  "a node waits for a promise that was created outside the nodes and never settles, so the code after it did not run: start that work in the node's function";

/** Marks the promises that need no attention. A WeakSet would be several times slower. */
class Marked extends Existing {
  // oxlint-disable-next-line no-unused-private-class-members -- Only its presence matters.
  readonly #isMarked = true;

  static has(promise: object): boolean {
    return #isMarked in promise;
  }
}

/** The language has no synchronous way to read the state of a promise. */
const isPending = (promise: object): boolean =>
  /^[^{]*\{\s*<pending>/.test(nodeModule('node:util')?.inspect(promise, { depth: 0, customInspect: false }) ?? '');

export class OutsidePromises {
  private readonly host: SimulatedHost;
  private readonly sites = new Map<object, Error>();

  constructor(host: SimulatedHost) {
    this.host = host;
  }

  /** Called in a turn. `parent` is the promise for which the new one waits. */
  created(promise: object, parent: object | undefined): void {
    void new Marked(promise);
    if (parent === undefined || Marked.has(parent) || this.sites.has(parent)) return;
    if (isPending(parent)) this.sites.set(parent, this.host.site());
    else void new Marked(parent);
  }

  /** Call it only after the last event. */
  gaps(): ActorWarning[] {
    return [...this.sites]
      .filter(([promise]) => isPending(promise))
      .map(([, site]) => actorWarning('host-async', 'a promise', sourceLine(site), TEXT));
  }
}
