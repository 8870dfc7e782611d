import { once } from 'node:events';
import { release } from 'node:os';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { expectRecorded, parseObservations, realTest, type Observations } from './recording.ts';
import { env, TCP_CASES } from './tcp-cases.ts';
import { ADDRESSES, canCreateHosts, TwoHosts } from './two-hosts.ts';

const options = { cwd: fileURLToPath(new URL('probes', import.meta.url)), env: { ...process.env, ...env } };

async function observe(name: string): Promise<Observations> {
  const hosts = await TwoHosts.start();
  try {
    const server = hosts.spawn('server', process.execPath, ['tcp-server.mjs'], options);
    await once(server.stdout, 'data');
    const client = hosts.spawn('client', process.execPath, ['tcp-client.mjs', ADDRESSES.server, name], {
      ...options,
      stdio: ['ignore', 'pipe', 'inherit', 'ipc'],
      timeout: 60_000,
    });
    client.on('message', async (verb) => {
      await (verb === 'heal' ? hosts.setLoss(0) : TCP_CASES[name].real(hosts, server));
      client.send('done');
    });
    return parseObservations(await text(client.stdout));
  } finally {
    await hosts.close();
  }
}

realTest('TCP on Linux behaves as recorded', { 'network namespaces': canCreateHosts() }, async () => {
  const observations: Observations = {};
  const names = Object.keys(TCP_CASES);
  for (const name of names) observations[name] = undefined;
  // The cases mostly wait, so two run at a time.
  const work = async (): Promise<void> => {
    for (let name = names.pop(); name !== undefined; name = names.pop()) observations[name] = await observe(name);
  };
  await Promise.all([work(), work()]);
  expectRecorded('tcp', `Linux ${release().split('-')[0]}`, observations);
});
