/** A search of a backend is undecided if it tests little, says what to paste, and raises no alarm about its own doing. */
import { appendFileSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { runOrrery } from '../../support/command.ts';
import { oneIn } from '../../support/one-in.ts';
import { backends } from './project.ts';

const backend = backends();
const SEARCH = 'search compose.yaml --seed 1 --jobs 1 --pages quick --schedules 0 --json';

/** Each of `edits` is a string in the program and its replacement. */
function projectOf(name, ...edits) {
  const cwd = backend(name);
  symlinkSync(resolve('node_modules'), join(cwd, 'node_modules'));
  const source = edits.reduce(
    (text, [from, to]) => {
      expect(text).toContain(from);
      return text.replace(from, to);
    },
    readFileSync(join(cwd, 'api.js'), 'utf8'),
  );
  writeFileSync(join(cwd, 'api.js'), source);
  return cwd;
}

function search(cwd, settings = '') {
  appendFileSync(join(cwd, 'compose.yaml'), `${settings}\n`);
  const { status, stdout, stderr } = runOrrery(SEARCH.split(' '), { cwd });
  const { findings, experiments } = JSON.parse(stdout);
  const routes = findings.map(({ experiment }) => experiment.route);
  return { status, routes, experiments, toPaste: /^Next: .*(x-orrery: .*)$/m.exec(stderr)?.[1] };
}

const warningsOf = ({ experiments }) => experiments.harmless.map(({ code }) => code);

describe('a backend with a second table of accounts @slow', () => {
  test('is undecided, and fails once the advice has been pasted and completed', () => {
    const cwd = projectOf('accounts/second-account-table');
    const { status, experiments, toPaste } = search(cwd);
    expect([status, experiments.businessWrites]).toEqual([3, { tested: 1, total: 4 }]);
    const completed = search(cwd, toPaste.replace('<password>', 'open-sesame'));
    expect(completed).toMatchObject({ status: 1, routes: ['POST /shelves/{id}/fill'] });
  }, 120_000);

  test('passes if the writes that it cannot reach are excluded @long', () => {
    const exclude = "x-orrery: { load: { exclude: ['POST /shelves', 'POST /shelves/*', 'DELETE /shelves/*'] } }";
    expect(search(projectOf('accounts/second-account-table'), exclude).status).toBe(0);
  }, 120_000);
});

const JSON_BODIES = 'app.use(express.json());';
const FRONT_END = "'https://app.example.com'";

describe('the Origin header @slow', () => {
  const CHEER = ['POST /teams/{id}/cheer'];

  test('is sent with writes @long', () => {
    expect(search(projectOf('accounts/origin-required')).routes).toEqual(CHEER);
  }, 120_000);

  test('is left out for a service that admits only its front end, and clients without one @long', () => {
    const guard = `app.use((req, res, next) => (req.headers.origin ? res.sendStatus(500) : next()));`;
    const edits = [
      [JSON_BODIES, JSON_BODIES + guard],
      ['req.headers.origin === `http://${req.headers.host}`', 'true'],
    ];
    expect(search(projectOf('accounts/origin-required', ...edits)).routes).toEqual(CHEER);
  }, 120_000);

  test('is what the advice names if the service wants that of its front end @long', () => {
    const cwd = projectOf('accounts/origin-required', ['`http://${req.headers.host}`', FRONT_END]);
    const { status, toPaste } = search(cwd);
    expect([status, search(cwd, toPaste.replace(/'<.*>'/, FRONT_END)).routes]).toEqual([3, CHEER]);
  }, 120_000);
});

describe('the search @slow', () => {
  oneIn(2, [
    ['accounts/prepared-row-lacks-companion', 'missing-companion'],
    ['http/id-counter', 'id-counter'],
  ])(
    'of %s only warns with %s',
    (name, code) => {
      const result = search(projectOf(name));
      expect([result.status, warningsOf(result)]).toEqual([0, [code]]);
    },
    120_000,
  );

  oneIn(3, [
    ['a header has a password in its name', 'accounts/password-in-header-name', [], 'POST /pots/{id}/water'],
    [
      'a request on a prepared row takes no lock',
      'accounts/prepared-row-lacks-companion',
      [
        [' for update', ''],
        ['update ferry_decks set boarded = boarded + 1', 'select from ferry_decks'],
      ],
      'POST /ferries/{id}/passes',
    ],
    ['a counter only equals a stored value by chance', 'http/id-counter', [['[count]', '[1]']], 'POST /links'],
  ])(
    'finds the bug if %s',
    (_, name, edits, route) => {
      expect(search(projectOf(name, ...edits))).toMatchObject({ status: 1, routes: [route] });
    },
    120_000,
  );
});
