/**
 * Runs Redis' own Tcl suites against the installed redis-server and against Orrery's server, both on loopback.
 * Usage: npm run conformance:redis -- <checkout of Redis> [unit…] [--baseline <file>]
 * The baseline file keeps the results of the real server between runs.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { RedisProcess } from '../../services/redis/service/process.ts';
import { realHost } from './real-host.ts';
import { installedRelease, startRealRedis } from './redis-process.ts';

const TYPES = ['string', 'incr', 'hash', 'list', 'list-2', 'list-3', 'set', 'zset', 'stream', 'stream-cgroups'];
const OTHERS = ['expire', 'keyspace', 'multi', 'pubsub', 'scan', 'sort', 'bitops', 'bitfield'];
const UNITS = [...TYPES.map((name) => `type/${name}`), ...OTHERS, 'hyperloglog', 'geo', 'scripting'];
const TAGS = '-needs:debug -needs:repl -needs:save -needs:pfdebug';
/**
 * Orrery's server cannot be busy with a script, and these tests' endless loops would end its scripting unit.
 * Only the real server runs them, so they count as not passed.
 */
const ENDLESS = ['--skiptest', '/^Timedout '];
const TARGET = 0.95;

interface Results {
  readonly passed: string[];
  /** The reports of the tests that have failed. */
  readonly failures: string[];
}

async function portOf(listener: Server): Promise<number> {
  await once(listener, 'listening');
  return (listener.address() as AddressInfo).port;
}

async function freePort(): Promise<number> {
  const listener = createServer().listen(0, '127.0.0.1');
  const port = await portOf(listener);
  await once(listener.close(), 'close');
  return port;
}

async function runUnit(checkout: string, unit: string, port: number, options: readonly string[]): Promise<Results> {
  const args = [
    ['tests/test_helper.tcl', '--host', '127.0.0.1', '--port', String(port), '--single', `unit/${unit}`],
    ['--clients', '1', '--durable', '--ignore-encoding', '--ignore-digest', '--tags', TAGS],
    options,
  ].flat();
  const env = { ...process.env, TERM: 'dumb' };
  const child = spawn('tclsh', args, { cwd: checkout, env, stdio: ['ignore', 'pipe', 'inherit'] });
  let output = '';
  child.stdout.setEncoding('latin1').on('data', (text: string) => (output += text));
  await once(child, 'close');
  if (!output.includes('[ok]: ')) throw new Error(`No test of ${unit} has passed:\n${output}`);
  const reports = output.replace(/\n +The End[^]*/, '').split(/^(?=\[[\w/ ]+\]: )/m);
  return {
    passed: reports.flatMap((report) => /^\[ok\]: (.*?)(?: \(\d+ ms\))?$/m.exec(report)?.[1] ?? []),
    failures: reports.filter((report) => /^\[(err|exception|TIMEOUT)\]/.test(report)),
  };
}

async function againstReal(checkout: string, unit: string): Promise<Results> {
  const port = await freePort();
  const real = await startRealRedis(port);
  // The Tcl runner listens just below its base port, so the two that run at once need different ones.
  const results = await runUnit(checkout, unit, port, ['--baseport', '21111']).finally(() => real.stop());
  // The tests after an interruption would be missing from the total.
  const interruption = results.failures.find((report) => !report.startsWith('[err]'));
  if (interruption !== undefined) throw new Error(`redis-server has not finished ${unit}:\n${interruption}`);
  return results;
}

async function againstOrrery(checkout: string, unit: string, version: '7.0' | '7.2'): Promise<Results> {
  const dir = mkdtempSync(join(tmpdir(), 'orrery-redis-'));
  const options = { version, config: { dir }, folder: process.cwd(), isFresh: true, exit() {} };
  const { server } = new RedisProcess({ ...realHost(), log() {} }, options);
  const listener = server.listen(0, '127.0.0.1');
  try {
    return await runUnit(checkout, unit, await portOf(listener), ['--baseport', '22111', ...ENDLESS]);
  } finally {
    listener.close();
    for (const client of server.clients.values()) client.close();
    rmSync(dir, { recursive: true, force: true });
  }
}

/** Titles repeat, so each pass counts once. */
function missingFrom(passed: readonly string[], expected: readonly string[]): string[] {
  const unused = [...passed];
  return expected.filter((title) => !(unused.includes(title) && unused.splice(unused.indexOf(title), 1)));
}

const { positionals, values } = parseArgs({ allowPositionals: true, options: { baseline: { type: 'string' } } });
const [checkout = '', ...chosen] = positionals;
const version = installedRelease();
if (version === undefined || !existsSync(join(checkout, 'tests/test_helper.tcl'))) {
  console.error('Install tclsh and redis-server 7.0 or 7.2, and pass the folder of a checkout of the same release.');
  process.exit(2);
}
const { baseline: file } = values;
const baseline: Record<string, string[]> = file && existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};
let [total, failed] = [0, 0];
for (const unit of chosen.length > 0 ? chosen : UNITS) {
  const [expected, { passed, failures }] = await Promise.all([
    baseline[unit] ?? againstReal(checkout, unit).then((results) => results.passed),
    againstOrrery(checkout, unit, version),
  ]);
  baseline[unit] = expected;
  if (file) writeFileSync(file, JSON.stringify(baseline));
  const missing = missingFrom(passed, expected);
  total += expected.length;
  failed += missing.length;
  console.log(`${unit}: ${expected.length - missing.length} of ${expected.length}`);
  for (const title of missing) console.log(`  not passed: ${title}`);
  for (const report of failures) console.log(report.slice(0, 400).trimEnd().replace(/^/gm, '    '));
}
console.log(`Orrery passes ${total - failed} of the ${total} tests that redis-server passes.`);
process.exit(total > 0 && total - failed >= TARGET * total ? 0 : 1);
