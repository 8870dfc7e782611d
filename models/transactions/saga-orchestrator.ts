/**
 * An orchestrated saga (Garcia-Molina and Salem, "Sagas", SIGMOD 1987): a long-running transaction made of steps at
 * several services, with no locks between them. A saga ends with every step performed once, or with every performed
 * step compensated once, in reverse order. It provides no isolation.
 *
 * Steps before the *pivot* are compensatable: if one is rejected or keeps timing out, it and the earlier steps are
 * compensated. The pivot is the point of no return. It and all later steps are retried until they succeed; the pivot
 * may still be rejected, but later steps may not.
 *
 * The orchestrator syncs its log at three points. The start of a saga is durable before the first step, or a crash
 * would forget the saga. Each step is durable before the next, or recovery could resume at an earlier step, give up
 * there and leave later steps uncompensated. The outcome is durable before the client's response, or recovery could
 * reach a different one. The decision to compensate needs no sync, because the failed step is cancelled first and is
 * rejected if it is retried. With `log: 'none'`, a crash leaves sagas half done and forgotten.
 */
import {
  ConfigError,
  checkOptions,
  defineModel,
  ms,
  oneOf,
  parseDuration,
  reject,
  wholeNumber,
  type Actor,
  type Context,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
} from '../../sim/internal.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';
import { unlessDiskFull } from '../base/unless-disk-full.ts';
import { attempt } from '../base/attempt.ts';
import { recoverLog } from '../base/recover-log.ts';
import type { SagaStepProtocol } from './saga-participant.ts';

/** A step of a saga: its name, and the service that performs and compensates it. */
export interface SagaStep {
  readonly name: string;
  readonly at: NodeRef<SagaStepProtocol>;
}

export type SagaOutcome = 'completed' | 'compensated';

/** The messages that clients send to a saga orchestrator. */
export interface SagaProtocol {
  /** Runs a saga and responds when it has ended. The client chooses the id, which is its idempotency key. */
  order(request: { readonly id: string }): SagaOutcome;
}

export interface SagaProgress {
  /** The number of steps known to be done or, during compensation, of steps that may still need compensating. */
  done: number;
  way: 'forward' | 'back';
  outcome: SagaOutcome | 'running';
}

export interface SagaOrchestratorState {
  sagas: Map<string, SagaProgress>;
  /** Whether an fsync has failed. The orchestrator then starts and ends no sagas until it restarts. */
  broken: boolean;
}

export interface SagaOrchestratorOptions {
  /** The steps, in execution order. At least one. */
  readonly steps: readonly SagaStep[];
  /**
   * The name of the pivot step, after which the saga can no longer be compensated.
   * @defaultValue The last step.
   */
  readonly pivot?: string;
  /**
   * Whether the orchestrator keeps a durable saga log. With `none`, a crash leaves sagas half done.
   * @defaultValue `'durable'`
   */
  readonly log?: 'durable' | 'none';
  /**
   * The timeout for one attempt at a step.
   * @defaultValue `'100ms'`
   */
  readonly timeout?: Duration;
  /**
   * The number of attempts at a step before the pivot, after which the saga is compensated. At least 1.
   * @defaultValue `3`
   */
  readonly attempts?: number;
}

const SAGA_ORCHESTRATOR_OPTIONS: OptionFields<SagaOrchestratorOptions> = {
  steps: 'a list of steps',
  pivot: true,
  log: true,
  timeout: true,
  attempts: true,
};

interface Settings {
  readonly steps: readonly SagaStep[];
  /** The index of the pivot step. */
  readonly pivot: number;
  readonly durable: boolean;
  readonly timeout: Micros;
  readonly attempts: number;
}

type OrchestratorContext = Context<SagaOrchestratorState>;
type SagaRecord =
  | { readonly event: 'begun' | SagaOutcome; readonly id: string }
  | { readonly event: 'step' | 'turned'; readonly id: string; readonly done: number };

const LOG = 'sagas';
const PAUSE = ms(50);
const endOf = (id: string): string => `end of ${id}`;

/**
 * Creates a saga orchestrator that runs steps at several services in order, and compensates the completed ones if a
 * step fails.
 *
 * @throws ConfigError if an option is invalid.
 */
export function sagaOrchestrator(options: SagaOrchestratorOptions): Actor<SagaOrchestratorState, SagaProtocol> {
  checkOptions(options, SAGA_ORCHESTRATOR_OPTIONS, 'sagaOrchestrator');
  const settings = settingsOf(options);
  return defineModel<SagaOrchestratorState, SagaProtocol>({
    role: 'orchestrator',
    init: () => ({ sagas: new Map(), broken: false }),
    recover(disk, ctx) {
      const log = recoverLog<SagaRecord>(LOG, disk, ctx);
      const state: SagaOrchestratorState = { sagas: new Map(), broken: false };
      for (const record of log) replay(state, record);
      if (!settings.durable)
        ctx.note('has no saga log, so it neither resumes nor compensates the sagas that were running');
      return state;
    },
    start(state, ctx) {
      for (const [id, { outcome }] of state.sagas) if (outcome === 'running') ctx.spawn(drive(id, settings, ctx));
    },
    flows: { order: ({ id }, ctx) => order(id, settings, ctx) },
    phase: ({ broken }) => (broken ? 'broken' : 'orchestrator'),
  });
}

function settingsOf(options: SagaOrchestratorOptions): Settings {
  const { steps, attempts = 3, log = 'durable' } = options;
  const names = steps.map(({ name }) => name);
  if (steps.length === 0 || new Set(names).size < names.length)
    throw new ConfigError('sagaOrchestrator.steps', names, 'at least one step, each with a unique name');
  const pivot = options.pivot === undefined ? steps.length - 1 : names.indexOf(options.pivot);
  if (pivot < 0) throw new ConfigError('sagaOrchestrator.pivot', options.pivot, `a step: ${names.join(', ')}`);
  wholeNumber(attempts, 'sagaOrchestrator.attempts');
  const timeout = parseDuration(options.timeout ?? '100ms', 'sagaOrchestrator.timeout');
  return {
    steps,
    pivot,
    durable: oneOf(log, ['durable', 'none'], 'sagaOrchestrator.log') === 'durable',
    timeout,
    attempts,
  };
}

function replay({ sagas }: SagaOrchestratorState, record: SagaRecord): void {
  if (record.event === 'begun') sagas.set(record.id, { done: 0, way: 'forward', outcome: 'running' });
  const saga = sagas.get(record.id);
  if (saga === undefined) return;
  if (record.event === 'step' || record.event === 'turned') {
    saga.done = record.done;
    if (record.event === 'turned') saga.way = 'back';
  } else if (record.event !== 'begun') saga.outcome = record.event;
}

/**
 * Logs and applies a saga record, waiting while the disk is full. With `forced`, it also waits until the record is
 * durable.
 */
function* keep(record: SagaRecord, forced: boolean, { durable }: Settings, ctx: OrchestratorContext): Flow {
  if (durable) {
    while (!unlessDiskFull(() => ctx.disk.append(LOG, record))) yield* ctx.sleep(PAUSE);
    if (forced) yield* syncOrStop(ctx, (state) => void (state.broken = true));
  }
  ctx.update((state) => replay(state, record));
}

function* order(id: string, settings: Settings, ctx: OrchestratorContext): Flow<SagaOutcome> {
  if (ctx.state.broken) throw reject('disk-failed');
  if (!ctx.state.sagas.has(id)) {
    // Register the saga immediately, so that a duplicated request does not start it twice.
    ctx.update(({ sagas }) => void sagas.set(id, { done: 0, way: 'forward', outcome: 'running' }));
    yield* keep({ event: 'begun', id }, true, settings, ctx);
    ctx.spawn(drive(id, settings, ctx));
  }
  for (;;) {
    const outcome = ctx.state.sagas.get(id)?.outcome ?? 'running';
    if (outcome !== 'running') return outcome;
    yield* ctx.wait(endOf(id));
  }
}

/** Runs a saga from its current position to its end. */
function* drive(id: string, settings: Settings, ctx: OrchestratorContext): Flow {
  const { steps } = settings;
  const at = (): SagaProgress => ctx.state.sagas.get(id) as SagaProgress;
  while (at().way === 'forward' && at().done < steps.length) {
    const { done } = at();
    if (yield* performed(id, done, settings, ctx))
      yield* keep({ event: 'step', id, done: done + 1 }, true, settings, ctx);
    else {
      ctx.note(`${id} starts compensating at ${steps[done]?.name}`);
      // The failed step may still have taken effect, so compensate it too.
      yield* keep({ event: 'turned', id, done: done + 1 }, false, settings, ctx);
    }
  }
  const outcome = at().way === 'forward' ? 'completed' : 'compensated';
  if (outcome === 'compensated') yield* undoAll(id, settings, ctx);
  yield* keep({ event: outcome, id }, true, settings, ctx);
  ctx.signal(endOf(id));
}

/** Performs a step and returns whether it succeeded. It only gives up after `attempts` on a step before the pivot. */
function* performed(id: string, index: number, settings: Settings, ctx: OrchestratorContext): Flow<boolean> {
  const { steps, pivot, attempts, timeout } = settings;
  const { name, at } = steps[index] as SagaStep;
  for (let n = 1; ; n++) {
    const answer = yield* attempt(ctx.call(at, 'perform', { saga: id, step: name }, { timeout }));
    if (answer === 'done') return true;
    if (answer === 'refused' && index <= pivot) return false;
    if (index < pivot && n >= attempts) return false;
    yield* ctx.sleep(PAUSE);
  }
}

/** Compensates every step that may have been performed, in reverse order. Each is retried until it is acknowledged. */
function* undoAll(id: string, settings: Settings, ctx: OrchestratorContext): Flow {
  const { steps, timeout } = settings;
  for (let index = (ctx.state.sagas.get(id)?.done ?? 0) - 1; index >= 0; index--) {
    const { name, at } = steps[index] as SagaStep;
    while ((yield* attempt(ctx.call(at, 'compensate', { saga: id, step: name }, { timeout }))) === undefined)
      yield* ctx.sleep(PAUSE);
    yield* keep({ event: 'step', id, done: index }, false, settings, ctx);
  }
}
