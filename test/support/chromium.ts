/** Finds and launches the machine's Chromium through playwright-core. Nothing is downloaded. */
import { existsSync } from 'node:fs';
import { type Browser, chromium } from 'playwright-core';

/** The headless shell first, as Playwright has it: the whole browser starts two processes for its toolbar with every context. */
const PLACES = ['chromium-headless-shell', 'chromium', 'chromium-browser', 'google-chrome'].map(
  (name) => `/usr/bin/${name}`,
);

/** The sandbox is off because tests run as root in containers. The other flags disable background network access. */
const ARGUMENTS = [
  '--no-sandbox',
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
];

/**
 * Returns the path of Chromium, from $CHROMIUM or the usual locations, or undefined if there is none. It throws instead
 * if ORRERY_REQUIRE_BROWSER or CI is set, so that CI cannot pass by skipping.
 */
export function browserPath(environment: NodeJS.ProcessEnv = process.env, exists = existsSync): string | undefined {
  const wanted = environment['CHROMIUM'];
  if (wanted !== undefined && wanted !== '' && !exists(wanted)) throw new Error(`CHROMIUM: there is no file ${wanted}`);
  const path = [wanted, ...PLACES].find((place) => place !== undefined && place !== '' && exists(place));
  if (path === undefined && (isSet(environment['ORRERY_REQUIRE_BROWSER']) || isSet(environment['CI']))) {
    throw new Error(`a browser is required here: install chromium, or set CHROMIUM (looked at ${PLACES.join(', ')})`);
  }
  return path;
}

const isSet = (value: string | undefined): boolean => !['', '0', 'false', undefined].includes(value);

/** A running browser, which the caller closes; undefined where there is none (see browserPath). */
export async function launchBrowser(): Promise<Browser | undefined> {
  const executablePath = browserPath();
  return executablePath === undefined ? undefined : chromium.launch({ executablePath, args: ARGUMENTS });
}
