/**
 * Plants one undersized resource in a generated design, and requires the summary to name it, although the limits in front
 * of it fill up too. Without one, nothing may be saturated, and each utilisation must match the calculated demand.
 */
import { expect, test } from '@jest/globals';
import { stringify } from 'yaml';
import { parseDesign } from '../../../design/index.ts';
import { summariseRun } from '../../../reports/index.ts';
import { RandomStream } from '../../../sim/index.ts';
import { runWithTraffic } from '../../support/run-design.ts';
import { RATE, SizedDesign, type Limit } from './sized-design.ts';

const WAITING = ['cpu', 'threads', 'pool', 'concurrency'];
const REJECTING = ['bulkhead', 'connection limit', 'rate limit', 'concurrency limit', 'load shedding'];
const CASES = [
  ...WAITING,
  ...REJECTING,
  'cpu',
  'concurrency',
  'none',
  'none',
  'none',
  'idle connections',
  'idle connections fit',
];
const SECONDS = 6;
const FLEET = 8;

interface Case {
  readonly design: SizedDesign;
  readonly sizes: ReadonlyMap<Limit, number>;
  readonly planted: Limit | undefined;
}

function generate(kind: string, random: RandomStream): Case {
  const design = new SizedDesign(random, kind.startsWith('idle') ? FLEET : 0);
  const places = design.limits.filter(({ resource, demand }) => resource === kind && demand >= 2);
  if (places.length === 0 && [...WAITING, ...REJECTING].includes(kind)) return generate(kind, random);
  const planted = places.length === 0 ? undefined : random.pick(places);
  const sizes = new Map<Limit, number>();
  for (const limit of design.limits) {
    const { demand, isRequired, resource } = limit;
    // The limit of a store also has room for what its callers' pools keep.
    const sufficient = Math.ceil(3 * demand + 12) * (resource === 'connection limit' ? 2 : 1);
    if (limit === planted) sizes.set(limit, Math.max(1, Math.floor(demand / random.pick([1.8, 2.5]))));
    else if (isRequired || random.chance(0.4)) sizes.set(limit, sufficient);
  }
  for (const [limit, size] of sizes) limit.resize(size);
  const { components } = design;
  if (kind.startsWith('idle'))
    Object.assign(components['store'] ?? {}, { 'max connections': kind.endsWith('fit') ? FLEET : FLEET / 2 });
  // One user keeps this CPU busy, but never waits for it.
  if (planted !== undefined && random.chance(0.3)) {
    components['batch'] = { type: 'clients', users: 1, 'think time': '1ms', calls: 'decoy' };
    components['decoy'] = { type: 'server', 'service time': '200ms' };
  }
  return { design, sizes, planted };
}

function verify(kind: string, { sizes, planted }: Case, source: string, seed: number): void {
  expect(parseDesign(`question: Is it valid?\n${source}`, 'design').problems).toEqual([]);
  const result = runWithTraffic(source, { seed: String(seed), traffic: seed % 3 === 0 });
  const { bottleneck, resources = [] } = summariseRun(result);
  const requests = result.operations.filter(({ client }) => client.startsWith('users'));
  const harmed = requests.filter(
    ({ outcome, invokedAt, completedAt }) => outcome !== 'ok' || completedAt - invokedAt > 1.2e6,
  );
  if (planted !== undefined) {
    const { component, resource, callee, isVisible } = planted;
    if (isVisible) expect(harmed.length).toBeGreaterThan(0);
    expect(bottleneck).toMatchObject({
      component,
      resource,
      ...(callee && { callee }),
      capacity: sizes.get(planted),
      saturated: true,
    });
    const waits = WAITING.includes(resource);
    expect(bottleneck?.utilisation).toBeGreaterThan(waits ? 0.8 : 0.5);
    expect(waits ? bottleneck?.wait?.meanUs : bottleneck?.rejected).toBeGreaterThan(waits ? 50_000 : 20);
    return;
  }
  const connections = resources.find(
    ({ component, resource }) => component === 'store' && resource === 'connection limit',
  );
  if (kind.startsWith('idle')) expect(connections?.idle).toBeGreaterThan(0.75);
  if (kind === 'idle connections') {
    expect(bottleneck).toMatchObject({ component: 'store', resource: 'connection limit', saturated: true });
    return;
  }
  expect(harmed).toHaveLength(0);
  expect(bottleneck).toMatchObject({ saturated: false });
  const offered = requests.length / (((requests.at(-1)?.invokedAt ?? 0) - (requests[0]?.invokedAt ?? 0)) / 1e6);
  for (const [{ component, resource, callee, demand, rate }, size] of sizes) {
    const found = resources.find(
      (one) => one.component === component && one.resource === resource && one.callee === callee,
    );
    const used = ((found?.utilisation ?? NaN) - (found?.idle ?? 0)) * size;
    const expected = (demand * offered) / RATE;
    // Shares are random, the chain starts empty, and the arithmetic has only a rough network and disk.
    const isNear = Math.abs(used - expected) <= 0.25 * expected + 0.003 * rate;
    if (!isNear) throw new Error(`${resource} of ${component}: ${used} in use, expected ${expected}`);
    expect(found).toMatchObject({ capacity: size, rejected: 0 });
  }
}

export function testInjectedBottlenecks(designs: number): void {
  test.each([...new Set(CASES)])(
    'the summary agrees with the offered load if the planted bottleneck is: %s',
    (kind) => {
      const failures: string[] = [];
      for (let seed = 0; seed < designs; seed++) {
        if (CASES[seed % CASES.length] !== kind) continue;
        const generated = generate(kind, new RandomStream(String(seed), 'bottleneck'));
        const source = stringify({ duration: `${SECONDS + 1}s`, components: generated.design.components });
        try {
          verify(kind, generated, source, seed);
        } catch (error) {
          failures.push(`seed ${seed}: ${(error as Error).message}\n${source}`);
        }
      }
      if (failures.length > 0) throw new Error(failures.join('\n'));
    },
    600_000,
  );
}
