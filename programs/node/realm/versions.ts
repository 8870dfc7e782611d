/** Programs run on Node's internals, which change between major versions. */
import { ConfigError } from '../../../sim/index.ts';

export const NODE_MAJOR: number = Number.parseInt(process.versions.node, 10);

const TESTED: readonly number[] = [20, 22, 24, 26];
const OPT_OUT = 'ORRERY_ALLOW_UNTESTED_NODE';

export function assertTestedNode(): void {
  if (TESTED.includes(NODE_MAJOR) || process.env[OPT_OUT] === '1') return;
  const expected =
    `${TESTED.slice(0, -1).join(', ')} or ${TESTED.at(-1)} to run programs, because they depend on Node's internals. ` +
    `Switch to one of these, or update Orrery. To try anyway, at the risk of wrong verdicts, set ${OPT_OUT}=1`;
  throw new ConfigError('Node version', process.versions.node, expected);
}
