/** Prepares the process for the turns of one run's async nodes, and restores it at the end. */
import { ConfigError } from '../base/errors.ts';
import { interceptAlso, withRealHost } from '../world/host/calls.ts';
import type { Owner } from '../world/host/functions.ts';
import type { SimulatedHost } from '../world/host/simulated-host.ts';
import type { World } from '../world/world.ts';
import { ASYNC_STORAGE, AsyncContexts } from './async-context.ts';
import { separateGlobals, watchGlobals } from './changed-globals.ts';
import { computations } from './computations.ts';
import { currentLoop, setCurrentLoop } from './current-loop.ts';
import { isInOwnTurn } from './host-process.ts';
import { MESSAGE_PORTS } from './message-ports.ts';
import { HOST_NAME, keepEnvironment, separateProcess } from './separate-process.ts';
import { SharedGlobals } from './own-globals.ts';
import { acceptOuterObjects } from './platform-objects.ts';
import { RealWork, SLEEP } from './real-work.ts';
import { refusedIo } from './refused-io.ts';

let owners: readonly Owner[] | undefined;
/** A check can start a run inside another, such as a longer one. */
let innermost: Turns | undefined;

export class Turns {
  readonly contexts = new AsyncContexts();
  readonly realWork: RealWork;
  private readonly host: SimulatedHost;
  private shared: SharedGlobals | undefined = undefined;

  /** Call it before the nodes boot. */
  constructor({ guards, cleanUps }: World) {
    if (guards.host?.isBesidePrograms !== false)
      throw new ConfigError('asyncNodes', 'a world with programs', 'only actors and models beside async nodes');
    if (!withRealHost(isInOwnTurn))
      throw new ConfigError(
        'a run with async nodes',
        'a call inside a promise job, as in any test or after an await',
        "a turn of its own: wrap the whole test, as in await inOwnTurn(() => expect(run(scenario)).toHold()), with inOwnTurn from 'orrery'",
      );
    this.host = guards.host;
    this.realWork = new RealWork(this.host);
    owners ??= withRealHost(() => [
      ...refusedIo(),
      ...computations(),
      ...MESSAGE_PORTS,
      ASYNC_STORAGE,
      HOST_NAME,
      SLEEP,
    ]);
    const outer = innermost;
    // oxlint-disable-next-line no-this-alias -- The next run must find this one.
    innermost = this;
    cleanUps.push(() => void (innermost = outer));
    if (outer?.shared !== undefined) cleanUps.push(outer.shared.release());
    cleanUps.push(...acceptOuterObjects());
    const { changedGlobals, ownGlobals } = guards.asyncObserver ?? {};
    if (changedGlobals !== undefined) cleanUps.push(keepEnvironment());
    cleanUps.push(interceptAlso(owners), separateProcess(this.host), () => this.contexts.end());
    if (ownGlobals !== undefined && ownGlobals.size > 0) cleanUps.push(separateGlobals(ownGlobals, currentLoop));
    else if (changedGlobals !== undefined) cleanUps.push(watchGlobals(changedGlobals));
    // A turn that is interrupted in an endless loop skips its `finally` block.
    cleanUps.push(() => setCurrentLoop(undefined));
  }

  /** The global object behind those of the nodes that have a file. */
  get globals(): SharedGlobals {
    return (this.shared ??= new SharedGlobals(this.host));
  }
}
