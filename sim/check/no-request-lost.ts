/**
 * Checks that redundancy works: no request fails while a replica is available to serve it.
 *
 * While at least one node is up in each role that a request needs (such as load balancer and server), every request
 * must succeed. Requests are exempt if they are in progress when such a node goes down, or within the failover time
 * after that. Only crashes, pauses and the loss of nodes count as a node going down. Network faults do not change any
 * node's status, so they exempt no request.
 */
import { clientText } from '../history/client-groups.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import { ConfigError } from '../base/errors.ts';
import { durationText, instantText, NEVER, parseDuration, type Duration, type Micros } from '../base/time.ts';
import type { Operation } from '../history/operation.ts';
import { titleAndId } from './core/built-in-ids.ts';
import type { Check, CheckRun, NodeView, RunView } from './core/check.ts';
import { nodesOfRoles } from './core/roles.ts';
import { notEvaluated } from './core/not-evaluated.ts';
import type { Verdict } from './core/verdict.ts';
import { plural } from '../base/text.ts';

/** The default title of the `noRequestLost` check. Pass it to `violates` to expect a violation. */
export const NO_REQUEST_LOST = 'no request is lost while a replica is available';

export interface NoRequestLostOptions {
  /** The roles that a request depends on. At least one node of each must be up. */
  readonly needs: readonly string[];
  /**
   * The failover time: how long requests may still fail after a node has gone down, or after a role with no running
   * node has one again.
   */
  readonly within: Duration;
  /**
   * The title of the check.
   * @defaultValue `'no request is lost while a replica is available'`
   */
  readonly name?: string;
}

const NO_REQUEST_LOST_OPTIONS: OptionFields<NoRequestLostOptions> = {
  needs: 'a list of at least one role',
  within: 'a duration such as "250ms"',
  name: true,
};

/** An interval in which requests may fail. It exempts every request that overlaps it. */
interface Exemption {
  readonly from: Micros;
  to: Micros;
}

/**
 * Checks failover: no request fails while every role that it needs has a running node, except shortly after a node goes
 * down.
 * @throws ConfigError if an option is invalid.
 */
export function noRequestLost(options: NoRequestLostOptions): Check {
  checkOptions(options, NO_REQUEST_LOST_OPTIONS, 'noRequestLost');
  const { needs, within, name = NO_REQUEST_LOST } = options;
  const grace = parseDuration(within, 'noRequestLost.within');
  if (needs.length === 0) throw new ConfigError('noRequestLost.needs', needs, 'at least one role');
  return {
    ...titleAndId(name),
    kind: 'history',
    about: { type: 'no request lost' },
    promise: `while a ${needs.join(' and a ')} is up, every request succeeds, except within ${durationText(grace)} after one goes down`,
    // Watch all nodes, because a pause becomes visible only at the next event on any node.
    watches: (view) => view.nodes.map(({ id }) => id),
    begin: (view) => new Watch(view, needs, grace, name),
  };
}

class Watch implements CheckRun {
  private readonly view: RunView;
  private readonly grace: Micros;
  private readonly name: string;
  private readonly roles: readonly { readonly nodes: readonly NodeView[]; outage: Exemption | undefined }[];
  private readonly needed: readonly NodeView[];
  private readonly wasUp: boolean[];
  private readonly exemptions: Exemption[] = [];

  constructor(view: RunView, needs: readonly string[], grace: Micros, name: string) {
    this.view = view;
    this.grace = grace;
    this.name = name;
    this.roles = needs.map((role) => ({
      nodes: nodesOfRoles(view, [role], 'noRequestLost.needs'),
      outage: undefined,
    }));
    this.needed = this.roles.flatMap(({ nodes }) => nodes);
    this.wasUp = this.needed.map(() => true);
  }

  handled(): void {
    let changed = false;
    for (let i = 0; i < this.needed.length; i++) {
      const isUp = (this.needed[i] as NodeView).status === 'up';
      if (isUp === this.wasUp[i]) continue;
      this.wasUp[i] = isUp;
      changed = true;
      if (!isUp) this.exemptions.push({ from: this.view.now, to: this.view.now + this.grace });
    }
    if (changed) this.checkOutages();
  }

  private checkOutages(): void {
    for (const role of this.roles) {
      const isAnyUp = role.nodes.some(({ status }) => status === 'up');
      if (!isAnyUp && role.outage === undefined) {
        role.outage = { from: this.view.now, to: NEVER };
        this.exemptions.push(role.outage);
      } else if (isAnyUp && role.outage !== undefined) {
        role.outage.to = this.view.now + this.grace;
        role.outage = undefined;
      }
    }
  }

  finish(): Verdict {
    this.handled();
    const base = { check: this.name, kind: 'history' } as const;
    const { operations } = this.view;
    const failed = operations.filter(({ outcome }) => outcome === 'fail' || outcome === 'info');
    const lost = failed.filter((op) => !this.isExempt(op));
    const [first] = lost;
    if (operations.length === 0) return notEvaluated({ name: this.name, kind: 'history' }, 'there was no request');
    if (operations.every(({ outcome }) => outcome === 'pending'))
      return notEvaluated({ name: this.name, kind: 'history' }, 'no request had an outcome');
    if (first === undefined) {
      const excused = failed.length === 0 ? '' : `, ${failed.length} lost during a failover`;
      return { ...base, status: 'held', message: `${plural(operations.length, 'request')}${excused}` };
    }
    const up = this.needed.map(({ id }) => id).join(', ');
    const sentence = `${clientText(first)} lost its ${f(first)} at ${instantText(first.invokedAt)}, although a replica was available (one of ${up}); ${lost.length} of ${operations.length} requests were lost in this way`;
    const witness = {
      sentence,
      at: first.completedAt,
      operations: lost.slice(0, 20).map(({ id }) => id),
      facts: { lost: lost.length, requests: operations.length },
    };
    return { ...base, status: 'violated', message: sentence, witness };
  }

  private isExempt({ invokedAt, completedAt }: Operation): boolean {
    return this.exemptions.some(({ from, to }) => from <= completedAt && invokedAt <= to);
  }
}

const f = ({ f: name, id }: Operation): string => `${name} (#${id})`;
