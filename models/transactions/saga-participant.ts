/**
 * A service that performs and compensates saga steps, each as a local transaction.
 *
 * The orchestrator retries, so both operations are idempotent by saga and step, even across crashes: the result and its
 * effect are durable before the response. A compensation can arrive before its step, whose request may still be in
 * flight. The step is then *cancelled*, and rejected when it arrives. Each step takes one item from a stock, and is
 * rejected if the stock is empty.
 */
import {
  checkOptions,
  defineModel,
  numberWithin,
  reject,
  type Actor,
  type Context,
  type Flow,
  type OptionFields,
} from '../../sim/internal.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';
import { recoverLog } from '../base/recover-log.ts';

/** The messages that an orchestrator sends to a saga participant. */
export interface SagaStepProtocol {
  /** Performs a step. `refused` means that it was not performed and never will be. */
  perform(request: { readonly saga: string; readonly step: string }): 'done' | 'refused';
  /** Compensates a step. Afterwards the step is not in effect and never will be. */
  compensate(request: { readonly saga: string; readonly step: string }): 'undone';
}

export type StepFate = 'done' | 'undone' | 'refused' | 'cancelled';

export interface SagaParticipantState {
  stock: number;
  /** The status of each step, keyed by saga and step. */
  fates: Map<string, StepFate>;
  /** The performed and compensated steps, in order. `at` is on the node's monotonic clock. */
  effects: { readonly saga: string; readonly step: string; readonly kind: 'done' | 'undone'; readonly at: number }[];
  /** Whether an fsync has failed. The service then rejects requests until it restarts. */
  broken: boolean;
}

export interface SagaParticipantOptions {
  /**
   * The initial number of items in stock. At least 0.
   * @defaultValue No limit.
   */
  readonly stock?: number;
  /**
   * The role of the node.
   * @defaultValue `'service'`
   */
  readonly role?: string;
}

const SAGA_PARTICIPANT_OPTIONS: OptionFields<SagaParticipantOptions> = { stock: true, role: true };

interface StepRecord {
  readonly saga: string;
  readonly step: string;
  readonly fate: StepFate;
  readonly at: number;
}

const LOG = 'steps';
type ParticipantContext = Context<SagaParticipantState>;

/**
 * Creates a saga participant: a service with idempotent steps and compensations that reserve and release stock.
 *
 * @throws ConfigError if an option is invalid.
 */
export function sagaParticipant(options: SagaParticipantOptions = {}): Actor<SagaParticipantState, SagaStepProtocol> {
  checkOptions(options, SAGA_PARTICIPANT_OPTIONS, 'sagaParticipant');
  const { stock = Infinity, role = 'service' } = options;
  numberWithin(stock, 'sagaParticipant.stock', { min: 0, max: Infinity });
  const empty = (): SagaParticipantState => ({ stock, fates: new Map(), effects: [], broken: false });
  return defineModel<SagaParticipantState, SagaStepProtocol>({
    role,
    init: empty,
    recover(disk, ctx) {
      const state = empty();
      for (const record of recoverLog<StepRecord>(LOG, disk, ctx)) take(state, record);
      return state;
    },
    flows: {
      *perform({ saga, step }, ctx): Flow<'done' | 'refused'> {
        const fate = ctx.update((state) => {
          const known = fateOf(state, saga, step);
          if (known !== undefined) return known;
          return settle(state, saga, step, state.stock > 0 ? 'done' : 'refused', ctx);
        });
        yield* syncOrStop(ctx, stop);
        return fate === 'done' ? 'done' : 'refused';
      },
      *compensate({ saga, step }, ctx): Flow<'undone'> {
        ctx.update((state) => {
          const known = fateOf(state, saga, step);
          if (known === 'done') settle(state, saga, step, 'undone', ctx);
          else if (known === undefined) settle(state, saga, step, 'cancelled', ctx);
        });
        yield* syncOrStop(ctx, stop);
        return 'undone';
      },
    },
    phase: ({ broken }) => (broken ? 'broken' : role),
  });
}

const stop = (state: SagaParticipantState): void => {
  state.broken = true;
};

const keyOf = (saga: string, step: string): string => `${saga} ${step}`;

function fateOf(state: SagaParticipantState, saga: string, step: string): StepFate | undefined {
  if (state.broken) throw reject('disk-failed', 'its disk has failed', undefined, false);
  return state.fates.get(keyOf(saga, step));
}

function settle(
  state: SagaParticipantState,
  saga: string,
  step: string,
  fate: StepFate,
  ctx: ParticipantContext,
): StepFate {
  const record: StepRecord = { saga, step, fate, at: ctx.clock.monotonic };
  ctx.disk.append(LOG, record);
  take(state, record);
  return fate;
}

function take(state: SagaParticipantState, { saga, step, fate, at }: StepRecord): void {
  state.fates.set(keyOf(saga, step), fate);
  if (fate !== 'done' && fate !== 'undone') return;
  state.stock += fate === 'done' ? -1 : 1;
  state.effects.push({ saga, step, kind: fate, at });
}
