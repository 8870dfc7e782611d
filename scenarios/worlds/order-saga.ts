/**
 * Each order is a saga: charge the customer, redeem a voucher, reserve an item and ship it. Variants differ in whether
 * the orchestrator keeps a log.
 */
import {
  crash,
  ms,
  s,
  sagaCompletion,
  sometimes,
  uniform,
  type Check,
  type Fault,
  type FaultFamily,
  type NemesisLimits,
  type NodeRef,
  type RunView,
  type Saga,
  type SagaEffect,
} from '../../sim/index.ts';
import {
  client,
  openLoop,
  sagaOrchestrator,
  sagaParticipant,
  type SagaOrchestratorState,
  type SagaParticipantState,
  type SagaProtocol,
  type SagaStepProtocol,
} from '../../models/index.ts';
import { HEALING_PROFILES, RECOVERABLE_FAULTS } from './tolerated-faults.ts';
import { someOperation } from './stateful-checks.ts';
import type { BuildContext } from './variants.ts';

export interface OrderSaga {
  readonly orchestrator: NodeRef<SagaProtocol>;
  readonly services: readonly NodeRef[];
  readonly clients: readonly NodeRef[];
}

export interface OrderSagaOptions extends BuildContext {
  readonly log: 'durable' | 'none';
  /** The number of orders per second. */
  readonly rate: number;
  /** The number of items in stock. Further orders are rejected, and their completed steps are compensated. */
  readonly stock: number;
}

/** The steps of the saga in order, each with its service. */
const STEPS = [
  ['charge', 'payments'],
  ['redeem', 'vouchers'],
  ['reserve', 'stock'],
  ['ship', 'shipping'],
] as const;
const CLIENTS = 2;

/**
 * Adds `orders`, the four services with 8 to 12 ms of latency, and two clients that stop three seconds before the end.
 */
export function orderSaga({ world, log, rate, stock, duration }: OrderSagaOptions): OrderSaga {
  world.links({ latency: uniform(ms(8), ms(12)) });
  const steps = STEPS.map(([name, service]) => {
    const actor = sagaParticipant({ role: service, ...(service === 'stock' ? { stock } : {}) });
    const at: NodeRef<SagaStepProtocol> = world.node(service, { actor, disk: { crashKeeps: 'nothing' } });
    return { name, at };
  });
  const orchestrator = world.node('orders', {
    actor: sagaOrchestrator({ steps, pivot: 'reserve', log }),
    disk: { crashKeeps: 'nothing' },
  });
  const actor = client<SagaProtocol>({
    target: orchestrator,
    workload: openLoop({ rate: rate / CLIENTS, until: duration - s(3) }),
    operation(ctx, n) {
      const id = `${ctx.self.id}/${n}`;
      return { message: 'order', payload: { id }, key: id };
    },
    outcome: (reply) => ({ outcome: reply === 'completed' ? 'ok' : 'fail', output: reply }),
    timeout: s(2),
  });
  const clients = world.refs<Record<never, never>>('c', CLIENTS);
  for (const ref of clients) world.node(ref, { actor });
  return { orchestrator, services: steps.map(({ at }) => at), clients };
}

export const SAGAS_WHOLE = 'each saga completes or is fully compensated';

const effectsOf = (view: RunView, services: readonly NodeRef[]): SagaEffect[] =>
  services.flatMap((ref) => view.state<SagaParticipantState>(ref)?.effects ?? []).toSorted((a, b) => a.at - b.at);

/**
 * Returns the sagas that the orchestrator knows and those that it has lost. A lost saga must be either complete or
 * fully compensated.
 */
function sagasOf(view: RunView, { orchestrator, services }: OrderSaga): Saga[] {
  const steps = STEPS.map(([name]) => name);
  const known = view.state<SagaOrchestratorState>(orchestrator)?.sagas ?? new Map();
  const sagas = [...known].map(([id, { outcome }]): Saga => ({ id, steps, outcome }));
  const forgotten = new Map<string, number>();
  for (const { saga, kind } of effectsOf(view, services))
    if (!known.has(saga)) forgotten.set(saga, (forgotten.get(saga) ?? 0) + (kind === 'done' ? 1 : -1));
  for (const [id, standing] of forgotten)
    sagas.push({ id, steps, outcome: standing === steps.length ? 'completed' : 'compensated' });
  return sagas;
}

export const orderSagaChecks = (group: OrderSaga): readonly Check[] => [
  sagaCompletion({
    effects: (view) => effectsOf(view, group.services),
    sagas: (view) => sagasOf(view, group),
    name: SAGAS_WHOLE,
  }),
  sometimes(
    'an order is compensated',
    (view) =>
      (view.state<SagaParticipantState>(group.services[0] as NodeRef)?.effects ?? []).some(
        ({ kind }) => kind === 'undone',
      ),
    { roles: ['payments'] },
  ),
  someOperation('an order is shipped', ({ outcome }) => outcome === 'ok', {
    roles: ['client'],
  }),
];

/** Crashes the orchestrator twice with orders in progress, and the payment service in between. */
export const orderSagaFaults = ({ orchestrator, services: [payments] }: OrderSaga): Fault[] =>
  payments === undefined
    ? []
    : [
        crash({ node: orchestrator, at: s(1), for: ms(300) }),
        crash({ node: payments, at: ms(2_000), for: ms(600) }),
        crash({ node: orchestrator, at: ms(3_000), for: ms(300) }),
      ];

/**
 * Every node must restart with its disk. Disk faults are excluded, because a node stops after a failed fsync until it
 * is restarted. Clock faults are excluded, because the check orders effects by the services' clocks and clients stop by
 * theirs. Bandwidth limits are excluded, because links queue without bound.
 */
const SPARED: readonly FaultFamily[] = ['disk', 'clock', 'bandwidth'];
const hit = RECOVERABLE_FAULTS.filter((family) => !SPARED.includes(family));
const limits: NemesisLimits = {
  roles: Object.fromEntries(['orchestrator', ...STEPS.map(([, service]) => service)].map((role) => [role, hit])),
  families: hit,
  quietAfter: s(4),
};

export const orderSagaNemesis = {
  profiles: HEALING_PROFILES.filter((profile) => profile !== 'disks' && profile !== 'clocks'),
  limits,
};
