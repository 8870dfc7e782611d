/** A crash inside a library names a line of the application only if that line is related to it. */
import { expect, test } from '@jest/globals';
import { stepsOf } from '../../explain/trace/steps.ts';
import { temporaryProjects } from './project.ts';
import { simulate } from './simulate.ts';

const project = temporaryProjects();

const FILES = {
  // The frames of a driver are hidden.
  'node_modules/redis/index.js': `module.exports = class extends require('events') {
    constructor(mode) {
      super();
      const fail = (error) => (mode === 'rejects' ? Promise.reject(error) : this.emit('error', error));
      setTimeout(() => (this.socket = require('net').connect(80, 'server').resume().on('error', fail)), 100);
    }
    send() { this.socket.write('POST / HTTP/1.1\\r\\nHost: server\\r\\n\\r\\n'); }
  };`,
  'app.cjs': `const Client = require('redis'); if (process.argv[2] === 'domain') require('domain');
    new Client().on('error', () => {});
    const client = new Client(process.argv[2]);
    new Client().on('error', () => {});
    setTimeout(() => client.send(), 900);`,
  'server.cjs': `require('http').createServer((_, response) => response.end()).listen(80);`,
};

test.each([
  ['emits', 3],
  ['domain', 3],
  ['rejects', undefined],
])('a client in mode "%s" is reported at line %s, and not at its last use @slow', async (mode, line) => {
  const folder = project(FILES);
  const programs = { app: { main: 'app.cjs', args: [mode] }, server: { main: 'server.cjs' } };
  const faults = [{ kind: 'connection-reset', from: ['app'], to: ['server'], at: '1s' }];
  const options = { faults, record: true, settings: { defaultChecks: {} } };
  const result = await simulate(folder, programs, { ...options, explain: true, evidence: true });
  expect(result.evidence.focus?.line).toBe(line);
  expect(result.evidence.events.map(({ kind }) => kind)).toEqual(['fault', 'error', 'exit']);
  expect(stepsOf(result).filter(({ text }) => text.includes('becomes'))).toEqual([]);
  expect((await simulate(folder, programs, options)).digest).toBe(result.digest);
});
