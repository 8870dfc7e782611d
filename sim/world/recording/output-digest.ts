/** Adds the outcomes and outputs of client operations to the digest of a run. */
import type { Digest } from '../../trace/digest.ts';
import { CallError } from '../calls/call-error.ts';

export function foldCompletion(digest: Digest, id: number, outcome: 'ok' | 'fail' | 'info', output: unknown): void {
  digest.fold(id * 4 + (outcome === 'ok' ? 1 : outcome === 'fail' ? 2 : 3));
  if (output === undefined) return;
  if (typeof output === 'number') digest.fold(output);
  else if (typeof output === 'string') digest.foldText(output);
  else if (output instanceof CallError) digest.foldText(output.code);
  else digest.foldJson(output);
}
