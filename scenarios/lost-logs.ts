/** A failed request has to be investigated, but the server that handled it has crashed and lost its log. */
import { undecided } from '../sim/base/diagnostics/undecided.ts';
import { count, crash, holds, ms, s, violates, type Check, type NodeRef } from '../sim/index.ts';
import { logCollector, type LogCollectorState } from '../models/index.ts';
import { endCheck, held, violated } from '../models/base/end-check.ts';
import { rolloutService, RELEASE_LIMITS, type Server } from './worlds/rollout-service.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';
import { someOperation } from './worlds/stateful-checks.ts';

interface Logged {
  readonly servers: readonly Server[];
  readonly logs: NodeRef;
}

const EXPLAINED = 'the logs record the outcome of every failed request';
/** The time allowed for log lines to reach the collector, which fetches them every second. */
const LATE = s(3);

const areExplained = ({ logs }: Logged): Check =>
  endCheck({
    name: EXPLAINED,
    kind: 'history',
    promise: 'the logs show how each failed request ended, even if only that its response was late',
    evaluate(view) {
      const lines = view.state<LogCollectorState>(logs)?.lines;
      if (lines === undefined) return undecided('state-unreadable', 'the collector is down at the end');
      const known = new Set(
        lines.flatMap(({ operation, text }) => (/answered|refused|failed/.test(text) ? [operation] : [])),
      );
      const failed = view.operations.filter(
        ({ outcome, completedAt }) => (outcome === 'fail' || outcome === 'info') && completedAt < view.now - LATE,
      );
      const dark = failed.filter(({ input }) => !known.has(String(input)));
      const [first] = dark;
      if (first === undefined) return held(`all ${failed.length} failed requests are in the logs`);
      const message = `the logs do not record the outcome of ${String(first.input)} (${dark.length} such requests)`;
      return violated(message, { at: first.invokedAt, operations: [first.id], nodes: [logs.id] });
    },
  });

const design = defineVariants({
  tags: ['observability', 'logging', 'distributed tracing', 'correlation ID', 'request ID'],
  seed: 'unexplained-failure',
  params: { rate: count(100, { min: 10, max: 2_000, doc: 'requests per second' }) },
  duration: s(14),
  recovery: false,
  build({ world, duration, params: { rate } }, { isWhole }: { readonly isWhole: boolean }): Logged {
    const server = { versions: { old: { serviceTime: ms(20) } } };
    const servers = rolloutService({ world, duration, servers: 4, server, rate, attempts: 1 });
    const from = isWhole ? [world.ref('balancer'), ...servers] : servers;
    return { servers, logs: world.node('logs', { actor: logCollector({ from }) }) };
  },
  faults: ({ servers }) => [crash({ node: servers[1] as Server, at: s(5), for: s(3) })],
  checks: (built) => [
    areExplained(built),
    someOperation('a request fails', ({ outcome }) => outcome === 'fail' || outcome === 'info', { roles: ['client'] }),
  ],
  nemesis: { profiles: ['crashes'], limits: { roles: { ...RELEASE_LIMITS.roles, logs: [] } } },
});

export default linkFixes([
  design({
    name: 'lost-logs',
    title: 'Logs lost with a crashed server',
    question: 'Do the server logs record the outcome of a request whose server has crashed?',
    explanation:
      'Only the servers log requests, and a collector fetches their logs once a second. A crashed server loses its last lines and logs nothing while it is down, so the requests that failed leave no trace.',
    fixedBy: ['lost-logs-every-hop'],
    with: { isWhole: false },
    expect: violates(EXPLAINED),
  }),
  design({
    name: 'lost-logs-every-hop',
    title: 'Logging at every hop',
    question: 'Is every failed request in the logs when the load balancer also logs it?',
    explanation:
      "The load balancer also logs the outcome of each request. A request keeps one correlation ID across all hops, so searching for it finds that line even when the server's log is lost.",
    with: { isWhole: true },
    expect: holds(),
  }),
]);
