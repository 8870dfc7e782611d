/**
 * Like run-design.ts, for the tests of a mechanism such as a failover, whose runs last only seconds. Each timeout and
 * failover time that a design leaves out gets a short value, as if the design stated it.
 */
import type { Design } from '../../design/index.ts';
import { CALL_TIMEOUT, supportedOptions } from '../../design/framework/calls.ts';
import { withCacheAside } from '../../design/framework/listed-caches.ts';
import { typedComponents } from '../../design/language/topology.ts';
import { ms } from '../../sim/index.ts';
import { runners } from './run-design.ts';

export * from './run-design.ts';

const REPLICATED = (one, applicable) =>
  one.values.replicas !== undefined && {
    ...(applicable.includes('replica timeout') && {
      'replica timeout': Array.isArray(one.values.region) ? '1s' : '300ms',
    }),
    failover: '500ms',
    ...(one.preset === undefined && one.values['semi sync timeout'] === undefined && { 'request timeout': '1s' }),
  };

/** By the name of a type. `applicable` are the names of the component's failover timers. */
const TIMERS = {
  'load balancer': (one) => !one.calls.some(({ values }) => values.timeout !== undefined) && { timeout: '1s' },
  'kv store': REPLICATED,
  'sql database': REPLICATED,
  'raft store': (one) => ({
    'request timeout': '1s',
    ...(one.preset === undefined && !Array.isArray(one.values.region) && { 'election timeout': '300ms' }),
  }),
  'rate limiter': (_one, applicable) => ({
    ...(applicable.includes('store timeout') && { 'store timeout': '50ms' }),
    ...(applicable.includes('failover') && { failover: '100ms' }),
  }),
  'partitioned log': (one) => ({
    'request timeout': one.values['delivery timeout'] <= ms(1_500) ? undefined : '1500ms',
    ...(one.preset === undefined && {
      'broker session timeout': '1s',
      'replica lag time': '500ms',
      'delivery timeout': '3s',
    }),
  }),
  'log processor': (one) => ({ 'fetch timeout': '500ms', ...(!one.defaults && { 'session timeout': '1s' }) }),
  'outbox service': () => ({ timeout: '200ms' }),
  'outbox relay': () => ({ timeout: '200ms' }),
  'card ledger': () => ({ timeout: '200ms' }),
  paginator: () => ({ timeout: '500ms' }),
  projection: () => ({ 'source timeout': '200ms' }),
  'event handler': () => ({ 'source timeout': '200ms' }),
  'lock service': () => ({ lease: '1s' }),
  dns: () => ({ 'query timeout': '1s' }),
};

function shortValues(one) {
  const applicable = (one.type.failoverTimers?.(one) ?? []).map(([{ name }]) => name);
  const entries = Object.entries(TIMERS[one.type.name]?.(one, applicable) || {}).filter(([, text]) => text);
  const fields = entries.map(([name, text]) => [one.type.fields.find((field) => field.name === name), text]);
  return Object.fromEntries(fields.map(([{ key, type }, text]) => [key, type.parse(text)]));
}

function shortCall(call, caller, all) {
  const { type, calls, values } = caller;
  const hasOwnTimeout = type.picksOneCallee || type.buffers || !supportedOptions(type).includes(CALL_TIMEOUT);
  const inherits =
    calls.some((one) => one.to === call.to && one.endpoint === undefined && one !== call) && call.endpoint;
  if (hasOwnTimeout || inherits) return call;
  const isListedCache = !withCacheAside(caller, calls, all).some(({ to }) => to === call.to);
  const isBrief = values.inbox !== undefined || all.get(call.to)?.type.name === 'lock service';
  const timeout = ms(isListedCache ? 20 : isBrief ? 200 : 1_000);
  const ofCache = call.values['cached in'] !== undefined && { 'cache timeout': ms(20) };
  return { ...call, values: { timeout, ...ofCache, ...call.values } };
}

export function withShortTimers(design: Design): Design {
  const all = new Map(typedComponents(design).map((one) => [one.name, one]));
  const components = design.components.map((written) => {
    const one = all.get(written.name);
    const calls = one.calls.map((call) => shortCall(call, one, all));
    return { ...written, values: { ...shortValues(one), ...written.values }, calls };
  });
  return { ...design, components };
}

export const { scenarioFrom, runDesign, runAccepting, runWithTraffic, designOf, runLines } = runners(withShortTimers);
