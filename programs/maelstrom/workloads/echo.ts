/** The echo workload: a node returns each payload unchanged. */
import { unevaluated } from '../../../sim/base/diagnostics/undecided.ts';
import { NEVER, type RunView } from '../../../sim/index.ts';
import { toPlain } from '../protocol/json.ts';
import { anyValue } from '../protocol/schema.ts';
import { plural } from '../../../sim/base/text.ts';
import { describe, held, historyCheck, show, succeeded, violated } from './history-check.ts';
import type { Finding } from './history-check.ts';
import { replyChecks } from './reply-checks.ts';
import { MALFORMED, operation, rpc } from './rpc.ts';
import type { ClientOperation, WorkloadFactory } from './workload.ts';

const echoOf = (payload: string): ClientOperation =>
  operation({ f: 'echo', input: payload }, 'definite errors', function* () {
    return toPlain((yield* rpc({ type: 'echo', echo: payload }, { echo: anyValue })).echo);
  });

/** As in Maelstrom, every request needs its echo. Only a fault, such as a crash of the node, excuses a missing one. */
function checkEchoes({ operations, firstFaultAt = NEVER }: RunView): Finding {
  const echoes = succeeded(operations, 'echo');
  const wrong = echoes.find(({ input, output }) => input !== output);
  if (wrong !== undefined)
    return violated('wrong echo', `${describe(wrong)} sent ${show(wrong.input)} and got ${show(wrong.output)}`, [
      wrong,
    ]);
  const missing = operations.find(
    ({ error, completedAt }) => error !== undefined && !error.startsWith(MALFORMED) && completedAt < firstFaultAt,
  );
  if (missing !== undefined) return violated('no echo', `${describe(missing)} got ${missing.error}`, [missing]);
  return echoes.length === 0 ? unevaluated('no echo succeeded') : held(plural(echoes.length, 'payload'));
}

export const echo: WorkloadFactory = ({ concurrency }) => ({
  hasFinalPhase: false,
  clients: (random) =>
    Array.from({ length: concurrency }, () => ({ next: () => echoOf(`Please echo ${random.int(128)}`) })),
  checks: () => [
    historyCheck('payloads are echoed', 'every request gets its own payload back', checkEchoes),
    ...replyChecks(),
  ],
  metrics: () => ({}),
});
