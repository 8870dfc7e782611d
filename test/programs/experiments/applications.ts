/** The requests of the test applications, and searches of them under their own names or under others. */
import { readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { simulate } from '../simulate.ts';
import { makeFolder } from '../../support/folders.ts';

export const FOLDER = 'test/programs/experiments';

const fine = { request: 'POST /fines', capture: { fine: 'id' } };
const team = { request: 'POST /teams', body: { town: 'leeds', rated: false }, capture: { team: 'id' } };
export const sequences = Object.entries({
  'POST /rewards': [{ request: 'POST /rewards' }],
  'POST /spendings': [{ request: 'POST /spendings', body: { points: 1 } }],
  'POST /rooms/{id}/places': [{ request: 'POST /rooms/{{room}}/places' }],
  'POST /rooms/{id}/key': [{ request: 'POST /rooms/{{room}}/key' }],
  'POST /rooms/{id}/chairs': [{ request: 'POST /rooms/{{room}}/chairs' }],
  'POST /rooms/{id}/gifts': [{ request: 'POST /rooms/{{room}}/gifts' }],
  'POST /application': [{ request: 'POST /application' }],
  'POST /fines': [{ request: 'POST /fines' }],
  'POST /fines/{id}/waive': [fine, { request: 'POST /fines/{{fine}}/waive' }],
  'POST /teams': [team],
  'PUT /teams/{id}': [team, { request: 'PUT /teams/{{team}}', body: { town: 'leeds' } }],
  'GET /teams/leeds': [{ request: 'GET /teams/leeds' }],
  'POST /teams/{id}/players': [team, { request: 'POST /teams/{{team}}/players', body: { licence: 'AB1234' } }],
  'PUT /absence': [{ request: 'PUT /absence' }],
  'POST /badges': [{ request: 'POST /badges' }],
  'POST /loans/{id}/approval': [
    { request: 'POST /loans', capture: { loan: 'id' } },
    { request: 'POST /loans/{{loan}}/approval' },
  ],
  'GET /changes': [{ request: 'GET /changes' }],
  'PUT /name': [{ request: 'PUT /name', body: { name: '{{new.grace}}' } }],
  'POST /tickets': [{ request: 'POST /tickets', body: { number: '{{new.abcdef}}' } }],
}).map(([route, steps]) => ({ route, steps }));

const crate = { request: 'POST /crates', capture: { crate: 'id' } };
const goods = { request: 'POST /crates/{{crate}}/goods' };
const depotSequences = [
  ...['tills', 'funds', 'permits', 'docks', 'scales', 'sales', 'inspections', 'hires'].map((name) => [
    { request: `POST /${name}` },
  ]),
  [{ request: 'GET /rebates' }],
  [{ request: 'POST /drivers', body: { nickname: '{{uuid}}' } }],
  [crate, goods],
  [crate, goods, { request: 'POST /crates/{{crate}}/seal' }],
].map((steps) => ({ route: steps.at(-1).request.replace('{{crate}}', '{id}'), steps }));

export const SETUPS = { broken: sequences, fixed: sequences, brokenDepot: depotSequences, fixedDepot: depotSequences };

/** The tables, columns, keys, routes and status values of both applications. */
export const NAMES = `members points seen_at address_id has_applied is_away events what addresses rooms room seats title
  keyholder visits places code fines stage open due paid waived amount tries notes change_log teams town rated players
  licence badges stock loans member is_approved timings seconds rewards spendings chairs gifts application waive absence
  approval changes tickets renamed debits credits tills takings receipts funds cents permits valid_to rebates spent
  claimed drivers nickname docks bay guard pallets spare earmarked sales pieces hires phase began begun lapsed settled
  crates sealed_with goods seal scales weighed busy inspections`.split(/\s+/);

/** Runs the survey, and then all its jobs in one batch. */
async function searchIn(folder, setup, given) {
  const run = async (stage, plan) =>
    (await simulate(folder, `setups.ts#${setup}`, { experiment: { stage, plan } })).experimented;
  const survey = await run('survey', { sequences: given });
  const plans = survey.batches.map(({ task }) => task.plan);
  const report = await run('batch', { ...plans[0], jobs: plans.flatMap(({ jobs }) => jobs) });
  return { ...report, survey, failures: report.suspects.filter(({ isHarmless }) => !isHarmless) };
}

const searches = new Map();

export function search(setup) {
  if (!searches.has(setup)) searches.set(setup, searchIn(FOLDER, setup, SETUPS[setup]));
  return searches.get(setup);
}

export async function searchRenamed(setup, rename) {
  const folder = makeFolder('renamed');
  try {
    symlinkSync(resolve('node_modules'), join(folder, 'node_modules'));
    writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
    for (const file of readdirSync(FOLDER))
      writeFileSync(
        join(folder, file),
        rename(readFileSync(join(FOLDER, file), 'utf8')).replace('../../..', resolve('.')),
      );
    return await searchIn(folder, setup, JSON.parse(rename(JSON.stringify(SETUPS[setup]))));
  } finally {
    rmSync(folder, { recursive: true });
  }
}
