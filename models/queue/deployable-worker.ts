/**
 * Lets a `rollout` replace the version of a worker in place. The worker takes no more jobs, waits until those in progress
 * have finished or are cut off (`grace`), and then starts the new version.
 */
import { checkOptions, defineModel, parseDuration } from '../../sim/internal.ts';
import type { Actor, Context, Duration, Flow, Micros, OptionFields } from '../../sim/index.ts';
import { readDurable, writeDurable } from '../deployment/durable-value.ts';
import type { DeployProtocol } from '../deployment/versioned-server.ts';
import { SWITCHED, until, type Deployment, type Lifecycle } from './worker-lifecycle.ts';

export interface DeployableWorkerOptions<S, P> {
  /** A `queueWorker` or an `inboxWorker`, or a `scalableWorker` of one. Its option `versions` describes the versions. */
  readonly worker: Actor<S, P>;
  /** The version that runs at the start. */
  readonly version: string;
  /**
   * The time from the end of the last job until the new version takes one.
   * @defaultValue `'1s'`
   */
  readonly startUp?: Duration;
}

const OPTIONS: OptionFields<DeployableWorkerOptions<never, never>> = {
  worker: 'an actor, such as queueWorker(…)',
  version: 'the name of a version',
  startUp: true,
};

type Deployed = Lifecycle & { deployment: Deployment };
type Protocol = Pick<DeployProtocol, 'deploy' | 'report'>;

const FILE = 'version';

const running = (version: string): Deployment => ({ version, isRestarting: false, active: 0, served: 0, failed: 0 });

/** An order that arrives during a restart changes the version that starts, or causes another restart. */
function* restart(startUp: Micros, ctx: Context<Deployed>): Flow {
  ctx.signal(SWITCHED);
  yield* until(() => ctx.state.deployment.active === 0, ctx);
  while (ctx.state.deployment.next !== undefined) {
    const version = ctx.state.deployment.next;
    ctx.update((state) => void (state.deployment = { ...running(version), isRestarting: true }));
    ctx.runs(version);
    // An instance that is scaled in only has to know its version.
    if (ctx.state.isStopped === true) continue;
    ctx.connections.closePools(true);
    yield* ctx.sleep(startUp);
  }
  ctx.update(({ deployment }) => void (deployment.isRestarting = false));
  ctx.signal(SWITCHED);
}

/**
 * Wraps a worker so that it accepts the messages `deploy` and `report` of a `rollout`.
 * @throws ConfigError if an option is invalid.
 */
export function deployableWorker<S extends object, P>(options: DeployableWorkerOptions<S, P>): Actor<S, P & Protocol> {
  checkOptions(options, OPTIONS as OptionFields<DeployableWorkerOptions<S, P>>, 'deployableWorker');
  const startUp = parseDuration(options.startUp ?? '1s', 'deployableWorker.startUp');
  const inner = options.worker as unknown as Actor<Deployed, Protocol>;
  const actor = defineModel<Deployed, Protocol>({
    ...inner,
    init: (ctx) => ({ ...inner.init(ctx), deployment: running(options.version) }),
    recover: (disk, ctx) => ({
      ...(inner.recover?.(disk, ctx) ?? inner.init(ctx)),
      deployment: running(readDurable<string>(ctx, FILE) ?? options.version),
    }),
    start(state, ctx) {
      ctx.runs(state.deployment.version);
      inner.start?.(state, ctx);
    },
    on: {
      report: ({ deployment: { version, isRestarting, served, failed } }) => ({
        version,
        isReady: !isRestarting,
        served,
        failed,
      }),
    },
    flows: {
      ...inner.flows,
      *deploy({ version }, ctx) {
        yield* writeDurable(ctx, FILE, version);
        const { next, version: present, isRestarting } = ctx.state.deployment;
        if ((next ?? present) === version) return;
        ctx.update(({ deployment }) => void Object.assign(deployment, { next: version, isRestarting: true }));
        if (!isRestarting) ctx.spawn(restart(startUp, ctx));
      },
    },
    controlMessages: [...(inner.controlMessages ?? ['health']), 'deploy', 'report'],
  });
  return actor as unknown as Actor<S, P & Protocol>;
}
