/** Reads the warnings that a project accepts. The parser is loaded only if it has such a file. */
import type { WarningPolicy } from '../../../sim/base/diagnostics/warning.ts';
import type { Owner } from '../../../harness/load/known-file.ts';
import { findKnownFile } from '../../../harness/load/known-path.ts';

/** @throws ConfigError if the file is invalid. */
export async function warningPolicyOf(
  one: Owner,
  { strict = false, known = true }: { readonly strict?: boolean; readonly known?: boolean },
): Promise<WarningPolicy> {
  if (!known || findKnownFile(one.file) === undefined) return { strict, accepted: [] };
  return {
    strict,
    accepted: (await import('../../../harness/load/known-file.ts')).acceptedWarnings(one),
  };
}
