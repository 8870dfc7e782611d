/** Generates link faults: delay, loss, duplication, reordering, bandwidth limits and clogs. */
import { ms } from '../../base/time.ts';
import {
  bandwidth,
  clog,
  connectionReset,
  duplicate,
  jitter,
  linkDelay,
  loss,
  nodeBandwidth,
  reorder,
} from '../constructors/index.ts';
import type { Fault } from '../core/fault.ts';
import type { Window } from './arena.ts';
import { idsOf, randomSubset, pickBySeverity, type GeneratorContext, type FaultGenerator } from './generator.ts';
import type { FaultFamily } from '../core/family.ts';

const DELAYS = [ms(1), ms(5), ms(20), ms(100), ms(500)] as const;

interface AffectedLinks extends Window {
  readonly from: '*' | string[];
  readonly to: '*' | string[];
}

/**
 * Samples an interval and a set of links: all links, those from or to some nodes, or those from some nodes to the
 * others.
 */
function pickLinks({ arena, random, severity }: GeneratorContext, family: FaultFamily): AffectedLinks | undefined {
  const nodes = arena.targets(family);
  const window = arena.window(random, severity);
  if (nodes.length < 2 || window === undefined) return undefined;
  const anyNode = arena.all(family) ? '*' : idsOf(nodes);
  const mode = random.pick(['all', 'from', 'to', 'between'] as const);
  if (mode === 'all') return { ...window, from: anyNode, to: anyNode };
  const chosen = randomSubset(random, nodes, Math.ceil(nodes.length / 2));
  const side = idsOf(nodes.filter((node) => chosen.includes(node)));
  if (mode === 'from') return { ...window, from: side, to: anyNode };
  if (mode === 'to') return { ...window, from: anyNode, to: side };
  const others = nodes.filter((node) => !chosen.includes(node));
  return { ...window, from: side, to: others.length === 0 ? anyNode : idsOf(others) };
}

const linkGenerator =
  (family: FaultFamily, make: (bent: AffectedLinks, draw: GeneratorContext) => Fault): FaultGenerator =>
  (draw) => {
    const bent = pickLinks(draw, family);
    return bent === undefined ? [] : [make(bent, draw)];
  };

export const generateDelay = linkGenerator('delay', (bent, { random, severity }) => {
  const mean = pickBySeverity(random, severity, DELAYS);
  if (random.chance(0.5)) return jitter({ ...bent, extra: { kind: 'exponential', mean } });
  return linkDelay({ ...bent, extra: { kind: 'uniform', min: 0, max: 2 * mean } });
});

export const generateLoss = linkGenerator('loss', (bent, { random, severity }) =>
  loss({ ...bent, probability: pickBySeverity(random, severity, [0.01, 0.05, 0.2, 0.5, 0.9]) }),
);

/** Generates either message loss or a connection reset, because on a stream, loss appears only as delay. */
export const generateLossOrReset: FaultGenerator = (draw) =>
  draw.random.chance(0.5) ? generateLoss(draw) : generateReset(draw);

const generateReset = linkGenerator('loss', ({ at, from, to }) => connectionReset({ at, from, to }));

export const generateDuplicate = linkGenerator('duplicate', (bent, { random, severity }) =>
  duplicate({ ...bent, probability: pickBySeverity(random, severity, [0.01, 0.1, 0.5, 1]) }),
);

export const generateReorder = linkGenerator('reorder', (bent, { random, severity }) =>
  reorder({
    ...bent,
    probability: pickBySeverity(random, severity, [0.01, 0.1, 0.5, 1]),
    window: pickBySeverity(random, severity, DELAYS),
  }),
);

const RATES = [1_000_000, 100_000, 20_000, 5_000] as const;

export const generateBandwidth = linkGenerator('bandwidth', (bent, { random, severity }) =>
  bandwidth({ ...bent, bytesPerSecond: pickBySeverity(random, severity, RATES) }),
);

/** Generates a bandwidth limit, either per link or shared by all links of a node. */
export const generateAnyBandwidth: FaultGenerator = (draw) => {
  const { arena, random, severity } = draw;
  if (random.chance(0.5)) return generateBandwidth(draw);
  const window = arena.window(random, severity);
  if (window === undefined) return [];
  const node = random.pick(arena.targets('bandwidth')).id;
  return [nodeBandwidth({ ...window, node, bytesPerSecond: pickBySeverity(random, severity, RATES) })];
};

/**
 * Generates a swizzle-clog, as FoundationDB calls it: nodes are clogged one by one in random order and unclogged in
 * another order, so that each sees a different subset of the others. With one node, it is a plain clog.
 */
export const generateClog: FaultGenerator = ({ arena, random, severity, room }) => {
  const window = arena.window(random, severity, 4);
  if (window === undefined) return [];
  const nodes = randomSubset(
    random,
    arena.targets('clog'),
    Math.min(room, pickBySeverity(random, severity, [1, 3, 5, 8])),
  );
  const back = random.shuffle(nodes.map((_, i) => i));
  return nodes.map((node, i) => {
    const from = (i / nodes.length) * 0.5;
    const to = 0.5 + (((back[i] as number) + 1) / nodes.length) * 0.5;
    return clog({ ...arena.within(window, from, to), nodes: [node.id] });
  });
};
