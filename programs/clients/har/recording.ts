/** Replaces the option `har` of `httpLoad` with the steps of its recording. */
import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { isRecord } from '../../../sim/base/objects.ts';
import { checkOptions, ConfigError, type OptionFields, type World } from '../../../sim/internal.ts';
import { ifReadable, pathFrom } from '../../os/base/host-paths.ts';
import { secretsOf } from '../../secrets/run-secrets.ts';
import type { HttpRecording, HttpSessionOptions } from '../sessions/options.ts';
import {
  checkAccount,
  isHost,
  sessionSettings,
  type ClientSettings,
  type SessionSettings,
} from '../sessions/settings.ts';
import { placeholdersIn } from '../sessions/template.ts';
import { callsIn } from './calls.ts';
import { convert, type Script } from './convert.ts';
import { openHar, rejectHar } from './file.ts';
import { select } from './select.ts';

const MAX_REQUESTS = 2000;

const RECORDING: OptionFields<HttpRecording> = { file: "a HAR file, such as 'session.har'", hosts: true };

export interface Recording extends Script {
  readonly file: string;
  readonly digest: string;
}

/** @throws ConfigError if the option is invalid. */
export function checkHar({ har, steps }: HttpSessionOptions): Required<HttpRecording> {
  const { file, hosts = {} } = isRecord(har)
    ? checkOptions(har as HttpRecording, RECORDING, 'httpLoad.har')
    : { file: har };
  if (typeof file !== 'string' || file === '')
    throw new ConfigError('httpLoad.har', file, "a HAR file, such as 'session.har'");
  if (!isRecord(hosts) || !Object.entries(hosts).flat().every(isHost))
    throw new ConfigError(
      'httpLoad.har.hosts',
      hosts,
      "services by recorded host, such as { 'localhost:3001': 'orders:3000' }",
    );
  if (steps !== undefined)
    throw new ConfigError('httpLoad.steps', steps, 'no value together with har, which provides the steps');
  return { file, hosts };
}

/** A search reads the same recording in every run. */
let latest: { readonly key: string; readonly recording: Recording } | undefined;

/** @throws ConfigError if the file is unreadable, too large, or has no request to replay. */
export function readRecording(given: HttpSessionOptions, target: URL, folder: string): Recording {
  const { file, hosts } = checkHar(given);
  const path = resolve(folder, file);
  const { size, mtimeMs, ctimeMs } = ifReadable(() => statSync(path, { throwIfNoEntry: false })) ?? {};
  const { login, values = {}, openapi = false } = given;
  const key = JSON.stringify([
    folder,
    file,
    size,
    mtimeMs,
    ctimeMs,
    hosts,
    target,
    login,
    Object.keys(values),
    openapi,
  ]);
  if (latest?.key === key) return latest.recording;
  const har = openHar(file, folder);
  const selection = select(callsIn(har, file), hosts, target);
  const { length } = selection.calls;
  if (length === 0)
    rejectHar(
      file,
      ['a recording with a successful request other than for static files', ...selection.notes].join('; '),
    );
  if (length > MAX_REQUESTS)
    rejectHar(
      file,
      `a recording of at most ${MAX_REQUESTS} API requests, but it has ${length}; record one short session`,
    );
  const recording = { ...convert(selection, given), file: pathFrom(folder, path), digest: har.digest };
  latest = { key, recording };
  return recording;
}

/** Returns the settings of sessions that replay a recording. @throws ConfigError if an option is invalid. */
export function recordedSettings(
  given: HttpSessionOptions,
  client: ClientSettings,
  recording: Recording,
): SessionSettings {
  const { login, steps, values, headers, notes, loginNotes, lacksScheme, file } = recording;
  const account = isRecord(given.login) ? checkAccount(given.login) : undefined;
  const usesAccount = account !== undefined && placeholdersIn([login, steps]).some((name) => name in account);
  if (account !== undefined && !usesAccount && !given.openapi)
    throw new ConfigError(
      'httpLoad.login',
      Object.keys(account),
      `steps, because ${file} has no login to use the account in`,
    );
  const ownLogin = login.length > 0 ? login : usesAccount ? false : given.login;
  const options = {
    ...given,
    steps,
    values: { ...values, ...given.values, ...(usesAccount && account) },
    ...(ownLogin !== undefined && { login: ownLogin }),
  };
  const withFile = (note: string): string => `${file}: ${note}`;
  const recorded = { lacksScheme, notes: notes.map(withFile), loginNotes: loginNotes.map(withFile) };
  return sessionSettings(options, {
    ...client,
    headers: { ...headers, ...client.headers },
    recorded,
  }) as SessionSettings;
}

/** Makes a run depend on the recording, and mask its credentials. */
export function useRecording(world: World, { file, digest, secrets }: Recording): void {
  world.uses.set(file, digest);
  secretsOf(world).registry.add(secrets);
}
