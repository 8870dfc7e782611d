/** The bundled election class, rewritten with flows. */
import type { Answer, Ballot } from '../../scenarios/async/elector.ts';
import { defineActor, ms, type Actor, type Context, type Flow, type NodeRef } from '../../sim/index.ts';
import { election, IDS } from './checks.ts';

interface State {
  term: number;
  votedFor: string | null;
  leads: boolean;
  heardAt: number;
}

interface Voting {
  vote(ballot: Ballot): Answer;
  heartbeat(ballot: Ballot): Answer;
}

type Ctx = Context<State>;
type Peers = readonly NodeRef<Voting>[];

function see(state: State, term: number, ctx: Ctx): void {
  if (term > state.term) Object.assign(state, { term, votedFor: null, leads: false, heardAt: ctx.clock.monotonic });
}

function* save(ctx: Ctx): Flow {
  ctx.disk.append('storage', { term: ctx.state.term, votedFor: ctx.state.votedFor });
  yield* ctx.disk.fsync();
}

function* askAll(ctx: Ctx, peers: Peers, method: keyof Voting): Flow<Answer[]> {
  const ballot = { term: ctx.state.term, from: ctx.self.id };
  const results = yield* ctx.all(peers.map((to) => ctx.attempt(ctx.call(to, method, ballot, { timeout: ms(500) }))));
  const answers = results.map(({ value }) => value ?? { term: 0 });
  ctx.update((state) => answers.forEach(({ term }) => see(state, term, ctx)));
  return answers;
}

function* campaign(ctx: Ctx, peers: Peers): Flow {
  const term = ctx.update((state) => {
    state.votedFor = ctx.self.id;
    return ++state.term;
  });
  yield* save(ctx);
  if (term !== ctx.state.term) return;
  const votes = 1 + (yield* askAll(ctx, peers, 'vote')).filter(({ granted }) => granted).length;
  if (term === ctx.state.term) ctx.update((state) => (state.leads = votes > (peers.length + 1) / 2));
}

function* run(ctx: Ctx, peers: Peers): Flow {
  for (;;) {
    const wait = ctx.state.leads ? ms(100) : ms(300) + ctx.random.int(ms(300));
    yield* ctx.sleep(wait);
    if (ctx.state.leads) ctx.spawn(askAll(ctx, peers, 'heartbeat'));
    else if (ctx.clock.monotonic - ctx.state.heardAt >= Math.max(ms(300), wait)) yield* campaign(ctx, peers);
  }
}

const peer = (peers: Peers): Actor<State, Voting> =>
  defineActor<State, Voting>({
    role: 'peer',
    init(ctx) {
      const records = ctx.disk.log<Partial<State>>('storage');
      if (ctx.disk.damage().length > 0) ctx.disk.truncate('storage', records.length);
      return { term: 0, votedFor: null, leads: false, heardAt: 0, ...records.at(-1) };
    },
    start: (_state, ctx) => ctx.spawn(run(ctx, peers)),
    on: {
      heartbeat(state, { term }, ctx) {
        see(state, term, ctx);
        if (term === state.term) state.heardAt = ctx.clock.monotonic;
        return { term: state.term };
      },
    },
    flows: {
      *vote({ term, from }, ctx) {
        ctx.update((state) => see(state, term, ctx));
        if (term < ctx.state.term || (ctx.state.votedFor ?? from) !== from)
          return { term: ctx.state.term, granted: false };
        ctx.update((state) => (state.votedFor = from));
        yield* save(ctx);
        return { term, granted: true };
      },
    },
  });

export default election('actors', (world) => {
  const refs = IDS.map((id) => world.ref<Voting>(id));
  return refs.map((ref) => world.node(ref, { actor: peer(refs.filter((other) => other !== ref)) }));
});
