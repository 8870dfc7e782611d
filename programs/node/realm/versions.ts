/** Programs run on Node's internals, which change between major versions. */
import { ConfigError } from '../../../sim/index.ts';

const TESTED: readonly number[] = [20, 22, 24, 26];
const OPT_OUT = 'ORRERY_ALLOW_UNTESTED_NODE';

export function assertTestedNode(): void {
  const version = process.versions.node;
  if (TESTED.includes(Number.parseInt(version, 10)) || process.env[OPT_OUT] === '1') return;
  const expected =
    `${TESTED.slice(0, -1).join(', ')} or ${TESTED.at(-1)} to run programs, because they depend on Node's internals. ` +
    `Switch to one of these, or update Orrery. To try anyway, at the risk of wrong verdicts, set ${OPT_OUT}=1`;
  throw new ConfigError('Node version', version, expected);
}
