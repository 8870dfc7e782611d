/** Some rules only guess that a difference is harmless. It then fails the search, and its finding suggests how to accept it. */
import { exceptionFor, type Exceptions } from '../../sim/base/diagnostics/exceptions.ts';
import { ignoreLine } from '../../sim/base/ignore-line.ts';
import { harmlessSubject } from '../../sim/world/clients/experiment.ts';
import type { Finding } from './findings.ts';

/** `judge` compares an execution with its references, with or without the rules that guess. */
export function withoutGuessing<F extends Finding>(
  exceptions: Exceptions,
  judge: (guesses: boolean) => F | undefined,
): F | undefined {
  const lenient = judge(true);
  if (lenient?.excuse === undefined) return lenient;
  const strict = judge(false);
  if (strict === undefined) return undefined;
  if (strict.excuse !== undefined) return { ...lenient, excuse: strict.excuse };
  const { data, evidence, route = evidence.requests[0]?.route ?? '', excuse } = lenient;
  const subject = harmlessSubject({ ignore: evidence.ignore, data, route });
  if (exceptionFor(exceptions, { code: 'harmless-difference', subject }) !== undefined) return lenient;
  const line = ignoreLine([...new Set(strict.evidence.cells.map(({ table }) => table))]);
  const remedy = `${strict.evidence.remedy} The difference may be harmless, because ${excuse.text}. If so, add ${line}`;
  return { ...strict, evidence: { ...strict.evidence, remedy } };
}
