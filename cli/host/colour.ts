/**
 * Decides whether to colour an output. The precedence is: flags, FORCE_COLOR, NO_COLOR (no-color.org), then whether it
 * is a terminal.
 */
export function supportsColour(isTerminal: boolean, env: NodeJS.ProcessEnv, argv: readonly string[] = []): boolean {
  const flag = argv.findLast((word) => word === '--color' || word === '--no-color');
  if (flag !== undefined) return flag === '--color';
  const forced = env['FORCE_COLOR'];
  if (forced !== undefined) return forced !== '0' && forced !== 'false';
  return isTerminal && (env['NO_COLOR'] ?? '') === '' && env['TERM'] !== 'dumb';
}
