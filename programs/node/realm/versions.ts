/** Programs run on Node's internals, which change between major versions. */
import { ConfigError } from '../../../sim/index.ts';
import { NODE_VERSION } from '../../../sim/base/runtime.ts';

const OPT_OUT = 'ORRERY_ALLOW_UNTESTED_NODE';

export function assertTestedNode(): void {
  if (Number.parseInt(process.versions.node, 10) === NODE_VERSION || process.env[OPT_OUT] === '1') return;
  const expected =
    `${NODE_VERSION} to run programs, because they depend on Node's internals. ` +
    `Switch to it, or update Orrery. To try anyway, at the risk of wrong verdicts, set ${OPT_OUT}=1`;
  throw new ConfigError('Node version', process.versions.node, expected);
}
