/** Generates small designs in which one component, `target`, is behind a random combination of routes and then fails. */
import { stringify } from 'yaml';
import { RandomStream } from '../../../sim/index.ts';

const server = (fields = {}) => ({ type: 'server', 'service time': '1ms', ...fields });

/** Each route returns the calls that lead to the component `to`, and adds the components that it needs. */
const ROUTES = {
  direct: (to) => ({ [to]: {} }),
  retries: (to) => ({ [to]: { retries: 1 } }),
  share: (to) => ({ [to]: { share: '50%' } }),
  optional: (to) => ({ [to]: { fallback: 'empty' } }),
  async: (to) => ({ [to]: { async: true } }),
  spare: (to, add) => ({ [to]: { fallback: add(server()) } }),
  cache: (to, add) => ({ [add({ type: 'cache', 'hit rate': '70%' })]: {}, [to]: {} }),
};

export function outageDesign(seed) {
  const random = new RandomStream(seed, 'outages');
  const pick = (...choices) => random.pick(choices);
  const components = { target: pick(server(), { type: 'sql database' }) };
  const add = (component) => {
    const name = `part-${'abcdefghij'[Object.keys(components).length]}`;
    components[name] = component;
    return name;
  };
  const route = (to, options) => {
    const calls = ROUTES[pick('direct', 'direct', 'cache', ...Object.keys(ROUTES))](to, add);
    return { ...calls, [to]: { ...calls[to], ...options } };
  };
  // A breaker that stays open is the defect that delays a recovery.
  const breaker = pick({}, { 'circuit breaker': `opens after 2 failures for ${pick('200ms', '7s', '30s')}` });
  let calls = route('target', { timeout: '100ms', ...breaker });
  if (random.chance(0.4)) calls = route(add(server({ calls })), { timeout: '400ms' });
  const share = pick(3, 8, 8, 30, 60);
  // The rare endpoint `flaky` fails at random, and never reaches the target.
  const flaky = random.chance(0.5) ? { calls: add(server({ 'error rate': pick('3%', '10%', '30%') })) } : {};
  const hasEndpoints = random.chance(0.75);
  components.api = server(hasEndpoints ? { endpoints: { planted: { calls }, flaky, home: {} } } : { calls });
  components.users = {
    type: 'clients',
    ...(random.chance(0.85) ? { rate: '30/s' } : { users: 30, 'think time': 'exponential 1s' }),
    reads: pick('100%', '92%', '70%', '20%'),
    ...(hasEndpoints ? { endpoints: { planted: `${share}%`, flaky: '5%', home: `${95 - share}%` } } : {}),
    calls: random.chance(0.2) ? add({ type: 'load balancer', calls: 'api' }) : 'api',
  };
  const fault = { at: 5, for: pick(1, 3, 3, undefined) };
  const slo = { window: pick(1, 2, 5), percent: pick(70, 90, 97) };
  const text = stringify({
    question: 'Is the outage found?',
    duration: '17s',
    components,
    faults: [
      { [fault.for ? pick('crash', 'isolate') : 'crash']: 'target', at: '5s', for: fault.for && `${fault.for}s` },
    ],
    checks: {
      recovery: 'within 2s',
      availability: `${slo.percent}% in every ${slo.window}s`,
      latency: `p${slo.percent} <= 50ms in every ${slo.window}s`,
    },
  });
  const kinds = components.users.reads === '100%' ? ['read'] : ['read', 'write'];
  const hasAsyncCall = text.includes('async: true');
  return { text, fault, slo, kinds, hasEndpoints, hasAsyncCall, scanned: pick('kill', 'pause', 'cut off') };
}
