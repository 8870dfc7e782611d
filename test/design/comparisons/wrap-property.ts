/**
 * Retries, a load balancer with one backend and shards without replicas add no redundancy. A check that a dead component violates does not
 * hold with them, and a single point of failure remains one.
 */
import { expect, test } from '@jest/globals';
import { generateDesigns, textOf } from './designs.ts';
import { isManaged, nth, scannerOf, shardsOf, statusesWithout, withOneRoute, withoutReleases } from './removal.ts';

/** A difference is sampling noise unless it occurs with each of these seeds. */
const SEEDS = ['1', '2', '3', '4'];

/** Returns each map from callees to the options of their calls. Endpoints can share one. */
const callsIn = ({ components }) => [
  ...new Set(
    Object.values(components)
      .flatMap((one) => [one, ...(one.type === 'server' ? Object.values(one.endpoints ?? {}) : [])])
      .flatMap(({ calls }) => (typeof calls === 'object' ? calls : [])),
  ),
];

const callsTo = (design, name) => callsIn(design).filter((calls) => name in calls);

const isCached = (design, name) => callsTo(design, name).some((calls) => calls[name].cache !== undefined);

/** Each wrapper changes a design in place. `fits` says whether it can be put around a component. */
const WRAPPERS = {
  shards: {
    fits: ({ components }, name) => components[name].type === 'kv store' && components[name].replicas === undefined,
    wrap: ({ components }, name, number) => void (components[name].shards = nth([4, 16], number)),
  },
  balancer: {
    // A balancer cannot route to shards, and a cache belongs in front of the store itself.
    fits: (design, name) =>
      design.components[name].shards === undefined && callsTo(design, name).length > 0 && !isCached(design, name),
    wrap(design, name) {
      for (const calls of callsTo(design, name)) {
        const entries = Object.entries(calls);
        for (const [callee] of entries) delete calls[callee];
        for (const [callee, options] of entries) calls[callee === name ? 'wrapper' : callee] = options;
      }
      design.components.wrapper = { type: 'load balancer', calls: name };
    },
  },
  retries: {
    // A retry is most likely to hide a store that is behind a cache.
    fits: (design, name) => isCached(design, name) || !design.needs.some((other) => isCached(design, other)),
    wrap(design) {
      for (const options of callsIn(design).flatMap(Object.values)) options.retries = (options.retries ?? 0) + 2;
    },
  },
};

/** Returns the checks that are violated without the component, but hold if it is wrapped. */
function hiddenChecks(plain, wrapped, name) {
  let hidden;
  for (const seed of SEEDS) {
    const [before, after] = [plain, wrapped].map((one) => statusesWithout(one, shardsOf(one, name).flat(), seed));
    hidden = (hidden ?? Object.keys(before)).filter((check) => before[check] === 'violated' && after[check] === 'held');
    if (hidden.length === 0) break;
  }
  return hidden;
}

/** Returns a copy of a design with one of its wrappers, and the component that it is put around. */
function wrappedDesign(design, number) {
  const fitting = Object.values(WRAPPERS).flatMap((wrapper) => {
    const names = design.needs.filter((name) => wrapper.fits(design, name));
    return names.length === 0 ? [] : { wrapper, name: nth(names, number >> 2) };
  });
  const { wrapper, name } = nth(fitting, number);
  const wrapped = structuredClone(design);
  wrapper.wrap(wrapped, name, number >> 1);
  return { wrapped, name };
}

const onlyReading = (design) => ({
  ...design,
  components: { ...design.components, users: { ...design.components.users, reads: '100%', rate: '60/s' } },
  checks: { availability: '99%' },
});

function brokenByWrapping(plain, wrapped, name, number) {
  const broken = hiddenChecks(plain, wrapped, name).map((check) => `${check} holds without ${name}`);
  // Failed writes would conceal what happens to the reads that miss a cache.
  if (isCached(plain, name))
    broken.push(
      ...hiddenChecks(onlyReading(plain), onlyReading(wrapped), name).map((check) => `${check} of reads holds`),
    );
  const steady = withoutReleases(wrapped);
  const shards = shardsOf(steady, name);
  const nodes = nth(shards, number);
  if (shards.length > 1 && statusesWithout(steady, nodes).recovery === 'held')
    broken.push(`recovery holds without ${nodes}`);
  if (scannerOf(steady)(nodes, 'kill') === isManaged(steady, nodes[0]))
    broken.push(`weak-points misjudges ${nodes.join(' + ')}`);
  return broken;
}

export function testWrap(designs) {
  const numbered = generateDesigns(designs, 4, { isCalm: true }).map((design, number) => [
    withOneRoute(design, number),
    number,
  ]);
  test.each(numbered)('design %#: a wrapper without redundancy hides no dead component @slow', (design, number) => {
    const { wrapped, name } = wrappedDesign(design, number);
    const text = textOf(wrapped);
    expect({ text, broken: brokenByWrapping(design, wrapped, name, number) }).toEqual({ text, broken: [] });
  });
}
