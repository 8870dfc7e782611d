/** The wording by which an error about an unsupported feature is recognised. */

export const CANNOT_RUN = 'cannot run in a simulated machine';

/** Returns the message about a feature that a WebAssembly program cannot use. */
export const refusalText = (what: string, instead: string): string => `${what} ${CANNOT_RUN}: ${instead}`;

/**
 * Returns the line of a text that reports an unsupported feature. The text is searched, because libraries copy the
 * message into errors of their own. Orrery's own warnings do not count.
 */
export function refusalIn(text: string): string | undefined {
  if (!text.includes(CANNOT_RUN) || text.startsWith('orrery: ')) return undefined;
  const line = text.split('\n').find((one) => one.includes(CANNOT_RUN));
  return line?.replace(/^\s*(?:Caused by: )?(?:Error: )?/, '');
}

/** Names the feature of such an error in a way that is the same for each use. Of a child process, that is its program. */
export function refusedFeature(error: string): string {
  const [, program] = /^the child process `(?:\S+ -c )?([^\s`]+)/.exec(error) ?? [];
  return program ?? (error.split(/, which the package | cannot run in /)[0] as string);
}
