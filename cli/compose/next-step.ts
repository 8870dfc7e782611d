/** Chooses the one step that would help a Compose project most, from a run without faults. */
import { existsSync } from 'node:fs';
import { folderText } from '../../compose/commands/node-programs.ts';
import { sampleValueFor } from '../../compose/env/env-examples.ts';
import { isHttp } from '../../compose/guesses/project.ts';
import type { Env, ScenarioPlan } from '../../compose/base/model.ts';
import { noteText } from '../../compose/scenario-text.ts';
import { serviceSetting } from '../../compose/load/served-documents.ts';
import { textAt, unique } from '../../project/base/data.ts';
import { joinPath } from '../../project/base/sources.ts';
import { VARIABLE } from '../../programs/clients/sessions/unreachable.ts';
import { refusalIn } from '../../programs/os/base/refusals.ts';
import { literalVariablesIn } from '../../programs/secrets/env-text.ts';
import { printable } from '../../explain/base/printable.ts';
import { exitsOf } from '../../explain/facts/program-exits.ts';
import { s, type RunResult, type Verdict } from '../../sim/index.ts';
import type { SessionSummary } from '../../sim/run/session-summary.ts';
import { findUp } from '../../harness/host/find-up.ts';
import { installCommands } from './needs.ts';

export type FirstRun = Pick<
  RunResult,
  'nodes' | 'verdicts' | 'sessions' | 'diagnostics' | 'routeWarnings' | 'explored'
>;

const NEVER_SERVED: readonly Verdict['reason'][] = ['start-up-failed', 'unreachable'];
const SET_UP: readonly Verdict['reason'][] = [...NEVER_SERVED, 'only-errors', 'simulation-gap'];

/** Returns the verdicts about the set-up, as opposed to those about the application. */
export const setUpProblemsOf = ({ verdicts }: FirstRun): readonly Verdict[] =>
  verdicts.filter(({ reason, unjudged }) => unjudged !== true && SET_UP.includes(reason));

/** Returns the Compose service of a verdict about a machine, which may be a replica or a step of an entry script. */
function serviceOf({ scope: machine = '' }: Pick<Verdict, 'scope'>, plan: ScenarioPlan): string {
  const isOwn = plan.entries.some(({ name }) => name === machine);
  return (isOwn ? machine : machine.replace(/-\d+$/, '')).replace(/-step\d+$/, '');
}

/** Advice about an addon names an option of `machines()`, which a Compose project sets in another way. */
const withAliasSetting = (advice: string, service: string): string =>
  advice.replace(/alias: \{.*?\}/, (alias) => serviceSetting(service, alias));

/** A verdict quotes these errors of PostgreSQL and of programs. */
const MISSING_TABLE = /relation .* does not exist/;
const ASKS_FOR_VALUE = /missing|required|empty|not (?:set|defined|provided|found)|undefined|must be/i;
const MAX_VARIABLES = 8;
const CREATE_TABLES = 'create the tables, for example with x-orrery: { setup: [npm run migrate] }';

/** Returns the variables in the errors of a service that are blank, or that are unset and seem to be required. */
function lackingVariables(message: string, service: string, { entries }: ScenarioPlan): readonly string[] {
  const { env = {}, files = {} } = (entries.find(({ name }) => name === service)?.options ?? {}) as Record<string, Env>;
  const values: Env = { ...Object.fromEntries(literalVariablesIn(files['.env'] ?? '')), ...env };
  return unique(message.match(new RegExp(VARIABLE, 'g')) ?? [])
    .filter((name) => values[name] === '' || (values[name] === undefined && ASKS_FOR_VALUE.test(message)))
    .slice(0, MAX_VARIABLES);
}

function variablesStep(message: string, service: string, plan: ScenarioPlan): string | undefined {
  const values = lackingVariables(message, service, plan).map((name) => `${name}: '${sampleValueFor(name)}'`);
  if (values.length === 0) return undefined;
  return `${service} names variables that have no value, so set ${serviceSetting(service, `environment: { ${values.join(', ')} }`)}`;
}

/** A program may do without the feature that it was refused, so its own last error comes first. */
function gapStep(verdict: Verdict, run: FirstRun, plan: ScenarioPlan): string {
  const service = serviceOf(verdict, plan);
  const exit = exitsOf(run).find(({ node, text }) => node === verdict.scope && refusalIn(text) === undefined);
  if (exit !== undefined && MISSING_TABLE.test(exit.text)) return CREATE_TABLES;
  return variablesStep(exit?.text ?? '', service, plan) ?? withAliasSetting(verdict.gap ?? '', service);
}

/** Returns the step for a service that never served, from what its start-up has revealed. */
function startUpStep(service: string, problems: readonly Verdict[], plan: ScenarioPlan): string {
  const own = problems.filter((one) => serviceOf(one, plan) === service);
  const message = own.map((one) => one.message).join('\n');
  const { refusal, ports = [] } = own.find(({ setUp }) => setUp !== undefined)?.setUp ?? {};
  if (refusal !== undefined) return withAliasSetting(refusal, service);
  const port = ports.find(isHttp) ?? ports[0];
  if (port === undefined)
    return (
      variablesStep(message, service, plan) ??
      `make ${service} start: set its command, environment or ports in x-orrery.services.${service}`
    );
  // `load.url` would turn off the loads of the other services.
  const isOnly = plan.entries.filter(({ factory }) => factory === 'httpLoad').length === 1;
  const setting = isOnly
    ? `x-orrery: { load: { url: 'http://${service}:${port}' } }`
    : serviceSetting(service, `ports: [${port}]`);
  return `${service} listens on port ${port}, so set ${setting}`;
}

/** Node's error for an import or a `require` that names a package, as opposed to a path. */
const MISSING_PACKAGE = /Cannot find (?:package|module) '((?:@[\w.-]+\/)?\w[\w.-]*)[/']/;

/** Returns the step for a program that has failed to load a package. */
function packageStep(
  failure: Pick<Verdict, 'scope' | 'message'>,
  plan: ScenarioPlan,
  folder: string,
): string | undefined {
  const [, name] = MISSING_PACKAGE.exec(failure.message ?? '') ?? [];
  if (name === undefined) return undefined;
  const service = serviceOf(failure, plan);
  const home = joinPath(folder, textAt(plan.entries.find((one) => one.name === service)?.options, 'cwd'));
  // `src/app` is a path alias, and an installed package may lack only the file.
  if (existsSync(joinPath(home, name)) || findUp(home, [`node_modules/${name}`]) !== undefined) return undefined;
  return `install the package ${name}, which ${service} cannot find, in ${folderText(folder, home)}`;
}

const LOAD_OPTION = /`(openapi|har|think|values|exclude|explore|steps)`/g;

const SETTING = /`((login|headers|values|steps|exclude): [^`]+)`/g;

/** Writes an option of the load, with its value, as a line of a Compose file. */
const composeSetting = (_all: string, entry: string, name: string): string =>
  name === 'login' ? `x-orrery: { ${entry} }` : `x-orrery: { load: { ${entry} } }`;

/** A document that the sources show comes first. A service without one may be a gateway, so it comes last. */
function loadStep(sessions: readonly SessionSummary[], { documentAdvice }: ScenarioPlan): string | undefined {
  const lacking = sessions.filter(
    ({ document, hasObservedRoutes, advice }) => document === undefined && !hasObservedRoutes && advice.length > 0,
  );
  const [known] = lacking.flatMap(({ load }) => documentAdvice.get(load) ?? []);
  const [advice] = [...sessions.filter((one) => !lacking.includes(one)), ...lacking].flatMap((one) => one.advice);
  // Advice has the options of the load in backticks.
  return (
    known ??
    advice
      ?.replaceAll(SETTING, composeSetting)
      .replaceAll(LOAD_OPTION, 'x-orrery.load.$1')
      .replaceAll('`login`', 'x-orrery.login')
  );
}

function stepOf(plan: ScenarioPlan, run: FirstRun, folder: string): string | undefined {
  const problems = setUpProblemsOf(run);
  const { sessions = [], diagnostics } = run;
  const install = problems.length > 0 ? installCommands(plan, folder) : [];
  if (install.length > 0) return `install the missing packages: ${install.join(' && ')}`;
  const exits = exitsOf(run).map(({ node, text }) => ({ scope: node, message: text }));
  const [missing] = [...problems, ...exits].flatMap((one) => packageStep(one, plan, folder) ?? []);
  const unfaithful = problems.find((one) => one.gap !== undefined);
  if (unfaithful !== undefined) return gapStep(unfaithful, run, plan);
  if (missing !== undefined) return missing;
  if (problems.some(({ message }) => MISSING_TABLE.test(message))) return CREATE_TABLES;
  const tooEarly = diagnostics.find(({ code }) => code === 'early-start');
  if (tooEarly !== undefined && problems.length > 0) return tooEarly.advice;
  const stuck = problems.find(({ reason }) => NEVER_SERVED.includes(reason));
  if (stuck !== undefined) return startUpStep(serviceOf(stuck, plan), problems, plan);
  // An early exit is usual while a database is starting.
  const exit = exitsOf(run).find(({ at, code }) => code !== 0 && at > s(1));
  if (exit !== undefined) return `find out why ${exit.node} exits without any fault, with ${exit.text}`;
  if (sessions.length === 0) return 'no HTTP port is known, so there is no load: set x-orrery.load.url';
  return (
    loadStep(sessions, plan) ?? (run.verdicts.find(({ reason }) => reason === 'missing-stub') ?? problems[0])?.message
  );
}

/** Returns undefined if the set-up works. */
export function nextStepLine(plan: ScenarioPlan, run: FirstRun, folder: string): string | undefined {
  const step = stepOf(plan, run, folder);
  // A setting to paste must not be cut.
  return step && `Next: ${step.includes('x-orrery: {') ? printable(step.replaceAll(/\s+/g, ' ')) : noteText(step)}`;
}
