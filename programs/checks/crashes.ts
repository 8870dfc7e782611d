/** Finds programs that died of an uncaught error or a panic, or that exited with an error before any fault. */
import { CONNECTION_ERROR } from '../../sim/base/connection-errors.ts';
import type { RouteWarning } from '../../sim/check/core/default-checks.ts';
import type { Witness } from '../../sim/internal.ts';
import type { ProgramExit } from '../os/machine/exit-log.ts';
import { hasSessions, linkName, programsOf, type EndedRun, type Finding, type Problem } from './ended-run.ts';
import { serverHeardAt } from './open-calls.ts';
import { endOf, exchangesOf } from './session-requests.ts';

/** The name is the same for all instances. */
const programOf = (machine: string): string => machine.replace(/-\d+$/, '');

const withoutValues = (error: string): string => error.replace(/"[^"]*"|\S*\d\S*/g, '#').slice(0, 100);

function crashOf(run: EndedRun, name: string, { at, error = '' }: ProgramExit): Problem {
  const kind = 'uncaught error';
  // One missing error handler shows as a different error for each way in which a connection can fail.
  const server = CONNECTION_ERROR.test(error) ? serverHeardAt(run.world, name, at) : undefined;
  const link = server && linkName(name, server);
  return {
    sentence: `the program on ${name} died: ${error || kind}`,
    kind,
    at,
    nodes: [name],
    subject: link ?? `${programOf(name)}: ${withoutValues(error)}`,
    formerly: { kind, ...(hasSessions(run) && { subject: link ?? withoutValues(error) }) },
  };
}

function failureOf(name: string, { at, code, error }: ProgramExit): Problem {
  const kind = 'exit without a fault';
  return {
    sentence: `the program on ${name} exited with code ${code} without any fault${error ? `: ${error}` : ''}`,
    kind,
    at,
    nodes: [name],
    subject: `${programOf(name)}: ${error ? withoutValues(error) : `code ${code}`}`,
    formerly: { kind, subject: programOf(name) },
  };
}

export function findCrash(run: EndedRun): Finding {
  const { now, firstFaultAt = Infinity } = run.view;
  const programs = programsOf(run);
  // A gap and a failed start-up have verdicts of their own.
  const tested = programs.filter(({ gap, startUps }) => {
    const failure = startUps.failure(now);
    return gap === undefined && (failure === undefined || (failure.at >= firstFaultAt && !failure.isAtBoot));
  });
  // A container that fails fast without its database relies on being restarted.
  const crashes = tested.flatMap(({ name, exits }) =>
    (hasSessions(run) ? exits.crashesInService : exits.crashes).map((exit) => crashOf(run, name, exit)),
  );
  // After a fault, exiting is a way to recover.
  for (const { name, exits } of tested)
    for (const exit of exits.failures) if (exit.at < firstFaultAt) crashes.push(failureOf(name, exit));
  const isObserved =
    tested.length > 0 && tested.length === programs.length && tested.every(({ exits }) => exits.crashes.length === 0);
  crashes.sort((a, b) => a.at - b.at);
  const alike = Map.groupBy(crashes, ({ kind, subject }) => `${kind} ${subject}`);
  if (alike.size > 0) return [...alike.values()].map(([first]) => first as Problem);
  return isObserved ? 'no process ended with an uncaught error' : undefined;
}

/** Attributes a crash to the route of the last request before it, unless the program is a job or a worker, which gets no requests. */
export function onLastRoute(run: EndedRun, { at, nodes: [name = ''] = [], sentence }: Witness): RouteWarning {
  const last = exchangesOf(run.world).findLast(({ start }) => start <= at);
  const { crashes = [], failures = [] } = run.cluster.running.get(name)?.exits ?? {};
  if (last === undefined || ![...crashes, ...failures].some(({ hasListened }) => hasListened))
    return { code: 'server-error', subject: name, message: sentence };
  const { route } = last.request;
  const message = `${endOf(last) < at ? 'after' : 'during'} ${route}, ${sentence}`;
  return { code: 'server-error', subject: route, message };
}
