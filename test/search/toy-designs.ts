/** Minimal designs for testing the search, whose failure conditions are known exactly. */
import {
  count,
  defineActor,
  defineScenario,
  holds,
  ms,
  s,
  type Check,
  type RunView,
  type Scenario,
  type Verdict,
} from '../../sim/index.ts';

const idle = defineActor<{ beats: number }, Record<never, never>>({
  role: 'server',
  init: () => ({ beats: 0 }),
  start: (_state, ctx) => ctx.setTimer('beat', ms(100)),
  timers: {
    beat(state, ctx) {
      state.beats++;
      ctx.setTimer('beat', ms(100));
    },
  },
  phase: ({ beats }) => (beats < 20 ? 'young' : 'old'),
});

const down = (view: RunView, id: string): boolean => ['crashed', 'restarting', 'gone'].includes(view.node(id).status);

/** Creates a check that is violated once `bad` is true, and otherwise undecided if `open` is true at the end. */
function watched(name: string, bad: (view: RunView) => boolean, open: (view: RunView) => boolean = () => false): Check {
  return {
    name,
    kind: 'always',
    promise: name,
    watches: (view) => view.nodes.map(({ id }) => id),
    begin(view) {
      let at: number | undefined;
      return {
        handled(): void {
          if (at === undefined && bad(view)) at = view.now;
        },
        finish(): Verdict {
          const status = at !== undefined ? 'violated' : open(view) ? 'undecided' : 'held';
          const witness = at === undefined ? {} : { witness: { sentence: name, at, operations: [], nodes: ['n1'] } };
          return { check: name, kind: 'always', status, message: name, ...witness };
        },
      };
    },
  };
}

/** One check fails if n1 and n2 are down together. The other fails if n1 is down without n2 after 8 s. */
export const BOTH_DOWN = 'n1 and n2 are never down together';
export const ALONE = 'n1 is not down alone late';

export const pair: Scenario = defineScenario({
  name: 'pair',
  question: 'Are two nodes ever down at the same time?',
  params: { nodes: count(6, { min: 2, max: 9 }) },
  duration: s(12),
  recovery: false,
  build({ world, params }) {
    for (const ref of world.refs<Record<never, never>>('n', params.nodes)) world.node(ref, { actor: idle });
    return {};
  },
  checks: () => [
    watched(
      BOTH_DOWN,
      (view) => down(view, 'n1') && down(view, 'n2'),
      (view) => down(view, 'n2'),
    ),
    watched(ALONE, (view) => view.now > s(8) && down(view, 'n1') && !down(view, 'n2')),
  ],
  expect: holds(),
});

/**
 * For most seeds, this fails if n1 and n2 are down together. With the seed `seed`, two more nodes must be down as well.
 */
export const unlucky: Scenario = defineScenario({
  name: 'unlucky',
  question: 'Do two nodes that are down do harm when luck is bad?',
  params: {},
  duration: s(12),
  recovery: false,
  build({ world }) {
    for (const ref of world.refs<Record<never, never>>('n', 5)) world.node(ref, { actor: idle });
    return { lucky: world.seed === 'seed' };
  },
  checks: ({ lucky }) => [
    watched(
      BOTH_DOWN,
      (view) => ['n1', 'n2'].every((id) => down(view, id)) && (!lucky || ['n3', 'n4'].every((id) => down(view, id))),
    ),
  ],
  expect: holds(),
});
