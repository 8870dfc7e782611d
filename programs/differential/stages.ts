/** The saved states after the login and after each step of a preparation. Scripts share those of their common steps. */
import type { Micros } from '../../sim/index.ts';
import { Player } from '../clients/exploration/player.ts';
import { Party, type Service } from '../clients/exploration/visitor.ts';
import type { Change, SavedState, ServiceState } from '../clients/load/service-state.ts';
import { SECOND } from '../clients/sessions/session.ts';
import type { Task } from '../clients/sessions/task.ts';
import type { ScriptStep } from './plan.ts';

/** Prepared data is renewed at this age, because reservations and codes expire. */
const MAX_AGE: Micros = 240 * SECOND;

export interface ServiceChange extends Change {
  readonly kind: ServiceState['kind'];
  /** The position of its service among all. */
  readonly store?: number;
  /** Like `key`, but the same for an item whose preparation has been repeated. */
  readonly identity?: string | undefined;
  /** The time at which the data was prepared. Each preparation generates other ids. */
  readonly preparedAt?: Micros;
}

interface Snapshot {
  readonly states: readonly (readonly [ServiceState, SavedState])[];
  readonly cookies: readonly (() => void)[];
}

export interface Stage extends Snapshot {
  /** The step that has led to it, as JSON. */
  readonly step: string;
  /** It has the values that the steps have captured. */
  readonly player: Player;
  readonly preparedAt: Micros;
  /** The time from which the data is too old, or a timed job may change it. */
  readonly expiresAt: Micros;
  /** The identities of the items that the steps have created, by table and key. */
  readonly identities: ReadonlyMap<string, string>;
}

const itemOf = ({ table, key }: Change): string => `${table} ${key}`;

export const changesSince = ({ states, identities, preparedAt }: Stage): ServiceChange[] =>
  states.flatMap(([{ kind }, saved], store) =>
    saved.changes().map((change) => ({
      ...change,
      kind,
      store,
      preparedAt,
      identity: identities.get(itemOf(change)) ?? change.key,
    })),
  );

export class Stages {
  party: Party | undefined;
  private readonly services: readonly Service[];
  private readonly stores: readonly ServiceState[];
  /** The state before the first login. */
  private root: Snapshot | undefined;
  /** The first is the state after the last login. */
  private stack: Stage[] = [];
  /** The snapshot that the services' data is known to equal. */
  private current: Snapshot['states'] | undefined;

  constructor(services: readonly Service[], stores: readonly ServiceState[]) {
    this.services = services;
    this.stores = stores;
  }

  /** Returns to the state before the first login. */
  reset(): void {
    this.party = undefined;
    this.stack = [];
    this.restore((this.root ??= this.save()));
  }

  /** Returns the keys of the items that have changed since before the first login. */
  changedKeys(): string[] {
    return (this.root?.states ?? []).flatMap(([, saved]) => saved.changes().flatMap(({ key }) => key ?? []));
  }

  /** Logs in the users that are missing. `settle` waits for the jobs of their sign-ups. */
  *logIn(labels: readonly (string | undefined)[], settle: () => Task): Task<Party> {
    if (this.party === undefined) this.reset();
    const party = (this.party ??= new Party(this.services, { sendsOnce: true, skipsSteps: true }));
    const missing = labels.filter((label) => !party.all.some((one) => one.label === label));
    if (missing.length === 0) return party;
    if (this.stack[0] !== undefined) this.restore(this.stack[0]);
    for (const label of missing) for (const service of this.services) yield* party.visitor(label).sessionOn(service);
    yield* settle();
    const player = new Player(this.services, [], party);
    this.stack = [{ ...this.save(), step: '', player, preparedAt: 0, expiresAt: Infinity, identities: new Map() }];
    return party;
  }

  /**
   * Returns the stage after these steps. It sends those whose result is not saved, or expires within `span`, unless it
   * is still untouched. `send` returns the time from which a timed job may act on the step's result.
   */
  *after(
    steps: readonly ScriptStep[],
    span: Micros,
    send: (player: Player, step: ScriptStep) => Task<Micros>,
  ): Task<Stage> {
    const { world } = (this.services[0] as Service).shared;
    const isFresh = (stage: Stage): boolean => world.now + span < stage.expiresAt;
    const differing = steps.findIndex((step, at) => this.stack[at + 1]?.step !== JSON.stringify(step));
    const common = this.stack.slice(0, 1 + (differing < 0 ? steps.length : differing));
    const kept = common.at(-1)?.states === this.current ? common : common.filter(isFresh);
    let stage = kept.at(-1) as Stage;
    if (kept.length <= steps.length) this.restore(stage);
    for (const step of steps.slice(kept.length - 1)) {
      const player = stage.player.fork();
      const expiresAt = Math.min(stage.expiresAt, yield* send(player, step), world.now + MAX_AGE);
      const identities = new Map(stage.identities);
      const created = changesSince(stage).filter(({ before }) => before === undefined);
      for (const own of Map.groupBy(created, ({ table }) => table).values())
        for (const [n, change] of own.entries()) identities.set(itemOf(change), `step ${this.stack.length}, item ${n}`);
      stage = { ...this.save(), step: JSON.stringify(step), player, preparedAt: world.now, expiresAt, identities };
      this.stack.push(stage);
    }
    return stage;
  }

  /** The first use of a snapshot needs no restore, so a proof has none. */
  restore(snapshot: Snapshot): void {
    const { states, cookies } = snapshot;
    const isCurrent = this.current === states;
    this.current = undefined;
    this.stack.length = this.stack.indexOf(snapshot as Stage) + 1;
    if (isCurrent) return;
    for (const [, saved] of states) saved.restore();
    for (const restore of cookies) restore();
  }

  private save(): Snapshot {
    const sessions = this.party?.all.flatMap((visitor) => visitor.openSessions) ?? [];
    const states = this.stores.map((store) => [store, store.save()] as const);
    this.current = states;
    return { states, cookies: sessions.map(({ credentials }) => credentials.saveCookies()) };
  }
}
