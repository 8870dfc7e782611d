/** A self-test of the checks, without faults: a store acknowledges every write but occasionally drops one. */
import {
  count,
  defineActor,
  linearizable,
  noAcknowledgedWriteLost,
  register,
  s,
  sometimes,
  violates,
  type NodeRef,
} from '../sim/index.ts';
import { kvClient, type KvStore } from '../models/index.ts';
import { RECOVERABLE_FAULTS, healingNemesis } from './worlds/tolerated-faults.ts';
import { bundledScenario } from './worlds/variants.ts';

interface ForgetfulState {
  value: string | number | null;
  kept: (string | number)[];
  writes: number;
}

interface ForgetfulProtocol {
  read(request: Record<never, never>): string | number | null;
  write(request: { readonly value: string | number }): void;
}

const forgetful = (forgetsEvery: number) =>
  defineActor<ForgetfulState, ForgetfulProtocol>({
    role: 'store',
    init: () => ({ value: null, kept: [], writes: 0 }),
    on: {
      read: (state) => state.value,
      write(state, { value }, ctx) {
        state.writes++;
        if (state.writes % forgetsEvery === 0)
          return ctx.note(`acknowledges write ${state.writes}, ${value}, without storing it`);
        state.value = value;
        state.kept.push(value);
      },
    },
  });

const storeAt = (node: NodeRef<ForgetfulProtocol>): KvStore => ({
  *read(_key, _operation, ctx) {
    return { value: yield* ctx.call(node, 'read', {}) };
  },
  *update(change, _operation, ctx) {
    if (change.f === 'write') yield* ctx.call(node, 'write', { value: change.value });
    return {};
  },
});

export default bundledScenario({
  name: 'canary',
  title: 'Self-test: a store that drops writes',
  question: 'Do the checks detect a store that loses acknowledged writes?',
  explanation:
    'The store acknowledges every write but deliberately drops every 20th. This is a self-test of Orrery: if the checks do not report the lost writes, no other result can be trusted.',
  tags: ['storage engines', 'self-test', 'linearizability', 'durability'],
  params: { forgetsEvery: count(20, { min: 2, max: 1_000, doc: 'the store drops every n-th write' }) },
  duration: s(5),
  build({ world, params }) {
    const store = world.node('store', { actor: forgetful(params.forgetsEvery) });
    const actor = kvClient({ store: storeAt(store), until: s(4) });
    for (const client of world.refs<Record<never, never>>('c', 3)) world.node(client, { actor });
    return { store };
  },
  checks: ({ store, params }) => [
    noAcknowledgedWriteLost({ survivors: (view) => view.state<ForgetfulState>(store)?.kept }),
    linearizable(register()),
    sometimes(
      'a write is forgotten',
      (view) => (view.state<ForgetfulState>(store)?.writes ?? 0) >= params.forgetsEvery,
      { roles: ['store'] },
    ),
  ],
  expect: violates(['no acknowledged write is lost', 'linearizable register']),
  nemesis: healingNemesis({ roles: { store: RECOVERABLE_FAULTS } }),
});
