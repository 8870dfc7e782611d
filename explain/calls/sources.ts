/** Finds the call, the error and the line of the application to which a default check refers. */
import type { CallReference } from '../../sim/check/core/verdict.ts';
import type { EvidenceFrame } from '../../sim/run/evidence.ts';
import type { Origin, ProgramCall } from '../../sim/trace/call-log.ts';
import { framesOf } from './call-events.ts';
import { type CallGraph, endOf, hasFailed, isWrite, objectOf } from './call-graph.ts';

interface Source {
  /** The call of the first operation or of the connection that is nearest to the problem. */
  readonly call: ProgramCall | undefined;
  /** The application's line, and that of its caller. */
  readonly frames: readonly EvidenceFrame[];
  readonly error: string | undefined;
}

/** A shorter message can occur in a response by chance, and a longer one can be truncated. */
const MIN_QUOTE = 8;
const MAX_QUOTE = 100;
const SQL_STATE = /^ERROR \w{5}(?=:)/;
const NOTHING = /^(?:(?:SELECT|UPDATE|DELETE|INSERT 0) 0|\(nil\))$/;

/** A statement with parameters has the same text in every request. Any other is known only by its name. */
const statementOf = ({ sql, name }: ProgramCall): string => sql?.prepared ?? name;

/** A line in a log file often follows the call that matters. */
const isLogging = ({ kind, outcome, name }: ProgramCall): boolean =>
  kind === 'file' && outcome === 'answered' && /\.log\b|\blogs?\//.test(name);

/** Returns a request and the calls of its handler, latest first. Those of a WASI program are known only by their times. */
function handlingOf(graph: CallGraph, id: number): { request: ProgramCall | undefined; calls: readonly ProgramCall[] } {
  const request = graph.calls.findLast(({ operation, parent }) => operation === id && parent === undefined);
  if (request === undefined) return { request, calls: [] };
  const own = graph.calls.filter((call) => call.from === request.to && !isLogging(call));
  const hasCauses = own.some(({ parent }) => parent !== undefined);
  const isDuring = ({ at }: ProgramCall): boolean =>
    at >= (request.receivedAt ?? Infinity) && at <= (request.repliedAt ?? endOf(request));
  // A driver's queue can hide the cause of the statement that failed.
  const calls = own.filter((call) =>
    call.parent === undefined ? isDuring(call) && (!hasCauses || call.outcome === 'error') : call.parent === request.id,
  );
  // These only follow from an earlier error in their transaction.
  const isSequel = ({ name, result = '' }: ProgramCall): boolean =>
    name.startsWith('ROLLBACK') || result.startsWith('ERROR 25P02');
  return { request, calls: calls.filter((call) => !isSequel(call)).reverse() };
}

function printedError(
  { result }: CallGraph,
  { to, receivedAt = Infinity, repliedAt = 0 }: ProgramCall,
): string | undefined {
  const lines = result.output?.lines.filter(({ node, at }) => node === to && at >= receivedAt && at <= repliedAt);
  return lines?.find(({ text }) => /error|panic/i.test(text))?.text;
}

/** Whether `text` contains the start of an error's message, however it is escaped. */
function quotes(text: string, error = ''): boolean {
  const letters = (some: string): string => some.replace(/&#?\w+;|\W/g, '');
  const message = letters(error.replace(SQL_STATE, '')).slice(0, MAX_QUOTE);
  return message.length >= MIN_QUOTE && letters(text).includes(message);
}

/** Returns the failed call that the response quotes, or else the first failure after which the handler made no more calls. */
function decisiveFailure(calls: readonly ProgramCall[], request: ProgramCall | undefined): ProgramCall | undefined {
  const { repliedAt = 0, result = '' } = request?.outcome === 'error' ? request : {};
  const failures = calls.filter((call) => hasFailed(call) && endOf(call) <= repliedAt);
  const lastAt = calls.find(({ at }) => at < repliedAt)?.at ?? 0;
  const final = failures.filter((call) => endOf(call) > lastAt).sort((a, b) => endOf(a) - endOf(b) || a.id - b.id);
  const quoted = [...final, ...failures].find((call) => call.outcome === 'error' && quotes(result, call.result));
  return quoted ?? final[0] ?? calls.slice(0, 1).find(hasFailed);
}

/** Returns the calls of the library whose error has no line of the application, such as a lock that gave up. */
function callsOfThrower({ result }: CallGraph, calls: readonly ProgramCall[], thrown?: Origin): readonly ProgramCall[] {
  const packageOf = (frame = -1): string | undefined => result.callLog?.frames[frame]?.package;
  const name = packageOf(thrown?.packageFrame);
  return name === undefined ? [] : calls.filter(({ stack = [] }) => stack.some((frame) => packageOf(frame) === name));
}

/** A middleware that passes a request on is a caller of every route. */
const callsNext = ({ code, line }: EvidenceFrame): boolean =>
  /^\s*(?:return |await )*next\(\);?\s*$/.test(code?.lines[line - code.first] ?? '');

function ownFramesOf(graph: CallGraph, origins: readonly (Origin | undefined)[]): readonly EvidenceFrame[] {
  const { userFrame, stack = [] } = origins.find((one) => one?.userFrame !== undefined) ?? {};
  if (userFrame === undefined) return [];
  // The frames of a helper come before the user's line, and are not its callers.
  return framesOf(graph, { userFrame, stack: stack.slice(stack.indexOf(userFrame)) }).filter(
    (frame, i) => i === 0 || !callsNext(frame),
  );
}

/** A script can also get a key as an ordinary argument. */
const namesKey = (call: ProgramCall, key: string): boolean =>
  (call.objects ?? [objectOf(call)]).includes(key) || call.selectors?.some(({ value }) => value === key) === true;

/** Earlier calls on a pooled connection belong to other code, unless they are in the same transaction. */
function sourceOnLink(graph: CallGraph, { from, to, key }: NonNullable<CallReference['link']>, until: number): Source {
  const calls = graph.calls.filter(
    (call) =>
      call.at <= until &&
      call.to === to &&
      (call.from === from || call.session === from) &&
      (key === undefined || (isWrite(call) && namesKey(call, key))),
  );
  const call = calls.find(({ session, outcome }) => session === from && outcome === 'unanswered') ?? calls.at(-1);
  const boundary = calls.findLast(({ id, name }) => id < (call?.id ?? 0) && /^(BEGIN|COMMIT|ROLLBACK)/.test(name));
  const begin = boundary?.name === 'BEGIN' ? boundary : undefined;
  return { call, frames: ownFramesOf(graph, [call, begin]), error: undefined };
}

export function sourceOf(graph: CallGraph, { operations = [], link }: CallReference, until = Infinity): Source {
  if (link !== undefined) return sourceOnLink(graph, link, until);
  const [own, model] = operations.map((id) => handlingOf(graph, id));
  const { request, calls = [] } = own ?? {};
  const failed = decisiveFailure(calls, request);
  const writes = request !== undefined && !hasFailed(request) ? calls.filter(isWrite) : [];
  const alike = model?.calls.filter((call) => statementOf(call) === (failed && statementOf(failed))) ?? [];
  const reply = request?.replyFrame === undefined ? undefined : { userFrame: request.replyFrame };
  // A call that succeeded explains a failed request only if it found nothing.
  const last = calls.slice(0, 1).filter(({ result = '' }) => request?.outcome === 'answered' || NOTHING.test(result));
  const next = model?.calls.at(-1 - calls.length);
  // Only retries are evidence: an ORM also throws before it sends a statement, after others have succeeded.
  const tries = callsOfThrower(graph, calls, request?.thrown);
  const repeated =
    tries[0] === calls[0] ? tries.filter(({ text }, i) => text !== undefined && text === tries[i + 1]?.text) : [];
  const origins: readonly (Origin | undefined)[] = [
    failed,
    alike.every(({ userFrame }) => userFrame === alike[0]?.userFrame) ? alike[0] : undefined,
    request?.thrown,
    ...writes,
    // Any other line would mislead if a call has failed.
    ...(failed === undefined ? [...repeated, ...last, next, reply] : []),
  ];
  const rejection = failed?.outcome === 'error' ? failed.result : undefined;
  return {
    call: failed ?? calls.find(isWrite) ?? calls[0] ?? request,
    frames: ownFramesOf(graph, origins),
    error: rejection ?? request?.thrown?.message ?? (request && printedError(graph, request)),
  };
}
