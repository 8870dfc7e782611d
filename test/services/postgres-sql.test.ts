import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { message, MessageReader, ProtocolError } from '../../services/postgres/engine/wire.ts';
import { decodeValue, encodeValue } from '../../services/postgres/handle/values.ts';
import { migrationFiles } from '../../services/postgres/migration-files.ts';
import { checkPostgresOptions } from '../../services/postgres/options.ts';
import { Pipeline } from '../../services/postgres/server/pipeline.ts';
import { rewrite } from '../../services/postgres/sql/rewrite.ts';
import { statementsOf } from '../../services/postgres/sql/statements.ts';
import { makeFolder } from '../support/folders.ts';

const SEEDED = { seed: 38, numRuns: 200 };
const messagesOfTypes = (types) =>
  fc.array(fc.tuple(fc.constantFrom(...types), fc.uint8Array({ maxLength: 20 })).map((parts) => message(...parts)));

test('messages survive any split of the stream', () =>
  fc.assert(
    fc.property(messagesOfTypes('QPd'), fc.integer({ min: 1, max: 40 }), (messages, size) => {
      const bytes = Buffer.concat(messages);
      const reader = new MessageReader();
      const found = [];
      for (let at = 0; at < bytes.length; at += size) {
        reader.push(bytes.subarray(at, at + size));
        for (let one; (one = reader.next());) found.push(one);
      }
      expect(found).toEqual(messages);
    }),
    SEEDED,
  ));

test('a message over the limit is rejected from its header', () => {
  const reader = new MessageReader();
  reader.push(Buffer.from('GET '));
  expect(() => reader.next(0, 10_000)).toThrow(ProtocolError);
});

test('a malformed message is at most a protocol error', () =>
  fc.assert(
    fc.property(messagesOfTypes('QPBDECSHFXdcf?'), (messages) => {
      const pipeline = new Pipeline();
      for (const one of messages) pipeline.push(one);
      try {
        while (pipeline.next({ isSkipping: false, probes: 'always' }));
      } catch (error) {
        expect(error).toBeInstanceOf(ProtocolError);
      }
    }),
    SEEDED,
  ));

test('arrays of text survive encoding and decoding', () =>
  fc.assert(
    fc.property(fc.array(fc.option(fc.string())), (list) => {
      expect(decodeValue(encodeValue(list), 1009, 25)).toEqual(list);
    }),
    SEEDED,
  ));

test.each([
  ['SET LOCAL lock_timeout = 2000', "SET LOCAL lock.timeout = '2s'"],
  ['alter role a reset statement_timeout', 'alter role a reset statement.timeout'],
  ['update jobs set lock_timeout = 5', 'update jobs set lock_timeout = 5'],
  ["select 'set lock_timeout = 5'", "select 'set lock_timeout = 5'"],
  ['set lock_timeout = -1', 'set lock_timeout = -1'],
])('only valid settings are renamed: %s', (sql, expected) => expect(rewrite(sql, 'never').sql).toBe(expected));

test('semicolons in a rule or an atomic body do not end a statement', () => {
  const sql = 'create rule r do (a; b);; create function f() begin atomic select case when a then 1 end; b; end; c';
  expect(statementsOf(sql).map(({ words }) => words[1])).toEqual(['rule', 'function', undefined]);
});

test('migrations are found in the order of their tools', () => {
  const folder = makeFolder('migrations');
  const journal = JSON.stringify({
    entries: [
      { tag: 'b', when: 1 },
      { tag: 'a', when: 2 },
    ],
  });
  const plain = [
    'sql/10_a.up.sql',
    'sql/2_a.up.sql',
    'sql/2_a.down.sql',
    'prisma/seed.sql',
    'prisma/migrations/1_a/migration.sql',
  ];
  const flyway = ['V1__a', 'V1.1__b', 'V2__c', 'R__d'].map((name) => `flyway/${name}.sql`);
  for (const file of [...plain, ...flyway, 'drizzle/a.sql', 'drizzle/b.sql', 'drizzle/meta/_journal.json']) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), file.endsWith('.json') ? journal : 'up;\n-- migrate:down\ndown;');
  }
  try {
    const found = migrationFiles(['sql', 'prisma', 'drizzle'], folder, 'migrations');
    expect(found.map(({ file }) => file)).toEqual([plain[1], plain[0], plain[4], 'drizzle/b.sql', 'drizzle/a.sql']);
    expect(found[0].sql).toBe('up;\n');
    expect(migrationFiles(['flyway'], folder, 'migrations').map(({ file }) => file)).toEqual(flyway);
    writeFileSync(join(folder, 'archive'), 'PGDMP\0');
    expect(() => migrationFiles(['archive'], folder, 'migrations')).toThrow(/--format=plain/);
    expect(() => migrationFiles(['none'], folder, 'migrations')).toThrow(/got "none"/);
    expect(() => migrationFiles(['none'], `${folder}/sql/../prisma`, 'migrations')).toThrow(join(folder, 'prisma'));
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test.each([
  [{ pasword: 'x' }, /pasword/],
  [{ maxConnections: 0 }, /postgres\.maxConnections/],
  [{ settings: { lock_timeout: 'soon' } }, /postgres\.settings\.lock_timeout/],
  [{ settings: { listen_addresses: '*' } }, /postgres\.settings\.listen_addresses/],
])('invalid options are rejected: %j', (options, error) => expect(() => checkPostgresOptions(options)).toThrow(error));
