/** The migration of results. Every HTML report includes it, so it stays apart from the tables of old names. */
import { asWarning, type Warning } from '../base/diagnostics/warning.ts';

/** Returns the warnings of a result. One from before 0.6.0 has only their messages. */
export const diagnosticsOf = (result: { readonly diagnostics?: readonly Warning[] }): readonly Warning[] =>
  result.diagnostics ?? (result as { warnings?: string[] }).warnings?.map(asWarning) ?? [];
