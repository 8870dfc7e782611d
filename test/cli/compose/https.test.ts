/** A Compose service that terminates TLS itself, and calls a webhook whose URL is a secret. */
import { expect, test } from '@jest/globals';
import { testAuthority } from '../../../entries/programs.ts';
import { runOrrery } from '../../support/command.ts';
import { projects } from './project.ts';

const project = projects();

const FILES = {
  'compose.yaml': `services: { api: { build: ., env_file: .env, ports: ['8443:8443'] } }
x-orrery:
  load: { users: 1, think: 5s, steps: [{ request: GET / }] }
  stubs: { hooks.test: { GET /*: {} } }`,
  '.env': 'WEBHOOK=http://hooks.test/hidden?also=hidden',
  'server.js': `require('https').createServer(require('./tls.json'), async (_, response) =>
    response.end(await (await fetch(process.env.WEBHOOK)).text())).listen(8443);`,
};

test.each(['{}', '{ url: https://api:8443 }'])(
  'with the load %s, users accept a certificate for localhost, and the webhook reaches its stub @slow',
  (load) => {
    const cwd = project({
      ...FILES,
      'compose.orrery.yaml': `x-orrery: { load: ${load} }`,
      'tls.json': JSON.stringify(testAuthority().issue('localhost')),
    });
    const args = ['run', 'compose.yaml', '--seed', '1'];
    const { status, stdout } = runOrrery(args, { cwd });
    expect([status, stdout]).toEqual([0, expect.stringContaining('1 of 1 operation')]);
  },
  120_000,
);
