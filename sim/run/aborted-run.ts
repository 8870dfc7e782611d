/**
 * A run that an actor's exception has ended. `run` throws, and the error leads to the result up to that event, in which
 * the exception is a violated check. Reports can therefore treat it like any other failure.
 */
import { SimulationError } from '../base/errors.ts';
import { sourceLines } from '../base/source-line.ts';
import { NAME_OF_HANG, type ViolationIdentity } from '../base/violation-identity.ts';
import type { Verdict } from '../check/core/verdict.ts';
import { CallError } from '../world/calls/call-error.ts';
import { currentNode } from '../world/recording/event-text.ts';
import type { World } from '../world/world.ts';
import { HANG, isHang } from './hangs/known-hangs.ts';
import { withOrigin } from './origins.ts';
import { nodeOutcome } from './outcomes.ts';
import type { RunResult } from './result.ts';
import type { Scenario } from './scenario.ts';

/**
 * The implicit check that a run violates if it ends with an error, such as a broken simulation rule or an exception in
 * an actor. The kind of error is appended to this name, so that different errors are different failures.
 */
export const ENDS_WITHOUT_ERROR = 'the run ends without an error';

const LONGEST_KIND = 120;

/** Identifies an error by the broken rule, or by the exception's text with numbers masked. */
export function classifyError(error: Error): ViolationIdentity {
  if (isHang(error)) return { code: HANG };
  if (error instanceof SimulationError && error.rule !== 'exception')
    return { code: 'broken-rule', subject: error.rule };
  const { cause } = error;
  const thrown = cause instanceof Error ? `${cause.name}: ${cause.message}` : error.message;
  return { code: 'exception', subject: thrown.replaceAll(/-?\d+(\.\d+)?/g, '#').slice(0, LONGEST_KIND) };
}

/** The check that an endless loop violates. The command line's watchdog uses the same name. */
export const NEVER_HANGS = `${ENDS_WITHOUT_ERROR}: ${NAME_OF_HANG}`;

/** Returns the name of the implicit check that an error violates. */
export const brokenCheck = (error: Error): string =>
  isHang(error) ? NEVER_HANGS : `${ENDS_WITHOUT_ERROR}: ${classifyError(error)['subject']}`;

const results = new WeakMap<object, RunResult>();

/** Returns the run up to the error, if that is an actor's exception. */
export const abortedResult = (error: unknown): RunResult | undefined => results.get(error as object);

/** Returns whether a run has ended with the failure of an async node's operation, whose line only a traced run has. */
export function lacksCallSite(error: unknown): boolean {
  const result = abortedResult(error);
  const reason = ((error as Error | undefined)?.cause as Error | undefined)?.cause;
  return reason instanceof CallError && result?.verdicts[0]?.witness?.stack?.length === 0;
}

/** Returns the result of `play`, or its run up to an actor's exception. Other errors propagate. */
export function orAborted<T>(play: () => T, errorText?: (error: Error) => string): T | RunResult {
  try {
    return play();
  } catch (error) {
    const result = abortedResult(error);
    if (result === undefined) throw error;
    return errorText === undefined ? result : { ...result, error: errorText(error as Error) };
  }
}

/** Keeps the result that `conclude` builds from the verdict on the exception. */
export function keepAborted(
  error: SimulationError,
  scenario: Scenario,
  world: World,
  conclude: (verdict: Verdict) => RunResult,
): void {
  // The name of the check has a part of the message, in which a secret would not be recognised.
  const verdict = verdictOf(world.mask?.(error) ?? error, world);
  for (const node of world.nodes) {
    try {
      nodeOutcome(node);
    } catch {
      // The actor cannot describe a state that is missing or half updated.
      node.status = 'crashed';
    }
  }
  try {
    const result = { ...conclude(verdict), error: verdict.message, leadingCheck: verdict.check };
    results.set(error, withOrigin(world.mask?.(result) ?? result, scenario));
  } catch {
    // A failure to describe the run must not hide its exception.
  }
}

function verdictOf(error: SimulationError, world: World): Verdict {
  const check = brokenCheck(error);
  const callers = sourceLines(error);
  const stack = sourceLines(error.cause as Error | undefined, error).filter((line) => !callers.includes(line));
  const message = stack.length === 0 ? error.message : `${stack[0]}: ${error.message}`;
  const node = currentNode(world);
  const witness = { sentence: message, at: world.now, operations: [], nodes: node ? [node.id] : [], stack };
  return { check, id: check, type: 'exception', kind: 'always', status: 'violated', message, witness };
}
