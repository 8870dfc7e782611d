/** Adds the secrets of a scenario's files and parameters to its runs, and keeps them out of reports and repros. */
import { basename, dirname, resolve } from 'node:path';
import { isEnvFile, secretsIn } from '../../programs/secrets/env-text.ts';
import { isInPackages } from '../../programs/os/base/host-paths.ts';
import { snakeCase } from '../../sim/base/text.ts';
import { ConfigError, type Scenario, type World } from '../../sim/internal.ts';
import { credentialsIn, credentialsInCode } from '../../sim/secrets/credentials.ts';
import { Mask } from '../../sim/secrets/mask.ts';
import { registryOf } from '../../sim/secrets/registry.ts';
import type { Secret } from '../../sim/secrets/values.ts';
import { isIgnoredFile } from '../host/gitignore.ts';
import type { LoadedScenario } from './loaded-scenario.ts';

type Params = Readonly<Record<string, unknown>>;

/** A parameter refers to its secret by the name of a variable. Child processes inherit the value. */
const REFERENCE = /\$(ORRERY_SECRET_\w+)/g;
const FIELD = /([\w-]+)["']?\s*:\s*["']?([^\s,"'{}[\]]+)/g;

function withReferences(name: string, text: string): string {
  const own = [name.split('.').at(-1) as string, text];
  const fields = [own, ...Array.from(text.matchAll(FIELD), (match) => match.slice(1))];
  const secrets = credentialsIn(fields.map(([field = '', value]) => ({ [field]: value })));
  const whole = secrets.filter(({ value }) => text.includes(value) && !value.includes('$ORRERY_SECRET_'));
  return whole.reduce((hidden, { name: field, value }, i) => {
    if (!hidden.includes(value)) return hidden;
    const variable = `ORRERY_SECRET_${snakeCase(value === text ? name : `${name} ${field} ${i + 1}`)}`
      .replaceAll(/\W/g, '_')
      .toUpperCase();
    process.env[variable] = value;
    return hidden.replaceAll(value, () => `$${variable}`);
  }, text);
}

/** Returns parameters in which references stand for the secrets. Only a field of a design's custom component is free text. */
export const withoutSecrets = (params: Params): Params =>
  Object.fromEntries(
    Object.entries(params).map(([name, value]) => [
      name,
      typeof value === 'string' && /\.with(\.|$)/.test(name) ? withReferences(name, value) : value,
    ]),
  );

/** Returns the variables of secret parameters, for a thread that has started before they were set. */
export const secretVariables = (): Readonly<Record<string, string | undefined>> =>
  Object.fromEntries(Object.entries(process.env).filter(([name]) => name.startsWith('ORRERY_SECRET_')));

function resolved([name, value]: readonly [string, unknown]): [string, unknown] {
  const secretOf = (reference: string, variable: string): string => {
    const secret = process.env[variable];
    if (secret !== undefined) return secret;
    const expected = `the variable ${variable} in the environment, because no repro or report stores a secret`;
    throw new ConfigError(`params.${name}`, reference, expected);
  };
  return [name, typeof value === 'string' ? value.replaceAll(REFERENCE, secretOf) : value];
}

/** A bundle names each of its files in a comment. */
const FILE_COMMENT = /^\/\/ (.+?\.\w+)(?: with \{.*\})?$/gm;

/** The constants of packages are public. */
export const secretsOfBundle = (bundle: string): readonly Secret[] =>
  bundle
    .split(/^(?=\/\/ \S+$|\/\/# )/m)
    .filter((part) => !/^\/\/(# | \S*node_modules\/)/.test(part))
    .flatMap(credentialsInCode);

export const secretsOfFile = (path: string, text: string): readonly Secret[] =>
  isInPackages(path) ? [] : isEnvFile(basename(path)) ? secretsIn(basename(path), text) : credentialsInCode(text);

/** Returns a scenario whose runs mask the host's secrets, and those that `take` has returned so far. */
export function withSecrets(scenario: Scenario, take: () => readonly Secret[] = () => []): Scenario {
  const mask = new Mask();
  const build: Scenario['build'] = (context) => {
    const registry = registryOf(context.world as World);
    registry.share(mask);
    registry.watch(() => (mask.add(take()), []));
    return scenario.build({ ...context, params: Object.fromEntries(Object.entries(context.params).map(resolved)) });
  };
  return { ...scenario, build };
}

/** Returns why a report must not contain the scenario's code, if it must not. */
export function reasonToOmitCode(
  { bundle = '', file = '', inputs = [] }: LoadedScenario,
  params: Params,
): string | undefined {
  const [secret] = secretsOfBundle(bundle);
  if (secret !== undefined) return `The scenario’s code has the secret ${secret.name}`;
  // A worker has only the bundle.
  const bundled = Array.from(bundle.matchAll(FILE_COMMENT), ([, path = '']) => resolve(dirname(file), path));
  const ignored = [...inputs, ...bundled].find((path) => !isInPackages(path) && isIgnoredFile(path));
  if (ignored !== undefined) return `Git ignores ${basename(ignored)}, which the scenario needs`;
  const [variable] = JSON.stringify(params).match(REFERENCE) ?? [];
  return variable && `A parameter needs the secret ${variable}`;
}
