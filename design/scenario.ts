/** Converts a parsed design to a scenario. */
import { exceptionFor, type Exceptions } from '../sim/base/diagnostics/exceptions.ts';
import type { Warning } from '../sim/base/diagnostics/warning.ts';
import { ConfigError, defineScenario, holds, violates, type Scenario } from '../sim/index.ts';
import { buildAudits } from './audits/index.ts';
import { buildChecks, expectedViolations } from './build/checks.ts';
import { originsOf } from './build/dependencies.ts';
import { buildFaults, faultLimits } from './build/faults.ts';
import { buildLagMeters } from './build/lag-meters.ts';
import { buildLedger } from './build/ledger.ts';
import { formatLocation } from './build/located-error.ts';
import { buildNodes, networkOf } from './build/nodes.ts';
import { standbyMarks } from './build/standby.ts';
import { steadyStateOf, untilParamsOf } from './build/steady-state.ts';
import { stormLoadOf } from './build/storm-load.ts';
import { defaultsAudit, fastFailoverOf, waitsOf } from './build/timers.ts';
import type { Design, Values } from './core/design.ts';
import type { CustomComponent } from './framework/custom-component.ts';
import type { Site } from './framework/site.ts';
import { displayPath } from './language/field-address.ts';
import { withParams } from './language/overrides.ts';
import { paramsOf } from './parameters.ts';
import { unhonouredEntries } from './validation/validate.ts';

/**
 * Creates the scenario that a YAML design describes. Every field of the design is a parameter of the scenario.
 *
 * @param design A design that `parseDesign` returned without problems.
 * @param custom The custom component types, by their names under `uses`.
 * @throws ConfigError if an entry of `custom` is not a function.
 */
export function scenarioOf(design: Design, custom: Readonly<Record<string, CustomComponent>> = {}): Scenario {
  const { name, question, seed, intended } = design;
  for (const [type, build] of Object.entries(custom)) {
    if (typeof build !== 'function')
      throw new ConfigError(`uses.${type}`, build, 'a module whose default export is made with defineComponent');
  }
  const scenario = defineScenario({
    name,
    question,
    params: paramsOf(design),
    duration: (given) => withParams(design, given).run,
    recovery: false,
    ...(seed === undefined ? {} : { seed }),
    ...(intended && { intended }),
    build({ world, params: given, duration }) {
      const effective = withParams(design, given);
      world.links(networkOf(effective));
      const site = buildNodes(effective, { world, duration, custom, use: (models) => models });
      return { effective, site, ledger: buildLedger(site) };
    },
    nemesis: { limits: ({ effective }) => faultLimits(effective) },
    faults: ({ effective, site }) => buildFaults(effective, site),
    checks: ({ effective, site, ledger }) => buildChecks(effective, site, ledger),
    steadyState: ({ effective, site }) => ({
      ...steadyStateOf(effective, site),
      durationParam: 'duration',
      untilParams: untilParamsOf(effective, site),
    }),
    audits: ({ effective, site, ledger }) => [
      ledger,
      ...buildAudits(effective, site, ledger),
      ...buildLagMeters(site),
      standbyMarks(site),
      defaultsAudit(effective),
    ],
    warnings: warningsOf(design),
    expect(given) {
      const { checks, also } = expectedViolations(design, given);
      return checks.length + also.length === 0 ? holds() : violates(checks, { also });
    },
  });
  return {
    ...scenario,
    waits: (given) => waitsOf(withParams(design, given)),
    fastFailover: (given) => fastFailoverOf(withParams(design, given)),
    stormLoad: (given) => stormLoadOf(withParams(design, given)),
    origins: (built, scope) => originsOf((built as { site: Site }).site, scope),
  };
}

/** The warnings depend only on the parameters, which the many runs of a search share, so the latest are kept. */
export function warningsOf(design: Design): (params: Values) => readonly Warning[] {
  const lineOf = (path: string): number => design.places[path]?.line ?? 0;
  const exceptions: Exceptions = new Map(Object.keys(design.intended ?? {}).map((key) => [key, 'intended']));
  let latest: { readonly key: string; readonly warnings: readonly Warning[] } | undefined;
  return (params) => {
    const key = JSON.stringify(params);
    if (latest?.key !== key) {
      const found = unhonouredEntries(design, params).toSorted((a, b) => lineOf(a.path) - lineOf(b.path));
      latest = {
        key,
        warnings: found
          .map(({ path, message, code = 'ineffective-setting' }) => ({
            code,
            subject: displayPath(design, path),
            message: `${formatLocation(design, path)}: ${message}`,
          }))
          .filter((one) => exceptionFor(exceptions, one) === undefined),
      };
    }
    return latest.warnings;
  };
}
