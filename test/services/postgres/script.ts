/** A scenario in which a program runs the statements of a script, and a load generator performs its other steps. */
import { readFileSync, writeFileSync } from 'node:fs';
import { databasesIn } from '../../../programs/clients/load/databases.ts';
import { serviceStatesIn, UnrestorableState } from '../../../programs/clients/load/service-state.ts';
import { asHost } from '../../../programs/os/base/as-host.ts';
import { gateOf } from '../../../programs/calls/gate.ts';
import { postgres } from '../../../entries/programs.ts';
import { ms } from '../../../sim/index.ts';

const TABLES =
  "select oid::regclass::text as name from pg_class where relkind = 'r' and relpersistence = 'p' and oid >= 16384 and relname !~ '^orrery'";

/** Returns the rows of all tables as text, in their physical order. */
function dump(world) {
  const rowsOf = (query, table) => query(`select (t.*)::text as text from only ${table} t`).map(({ text }) => text);
  return Object.fromEntries(
    databasesIn(world).flatMap(({ name: database, query }) =>
      query(TABLES).map(({ name }) => [`${database}.${name}`, rowsOf(query, name)]),
    ),
  );
}

export function scripted(folder) {
  const { slot, steps, options } = JSON.parse(readFileSync(`${folder}/script.json`, 'utf8'));
  const saved = new Map();
  const traps = [];
  const results = {};
  const perform = (world, step) => {
    const [[, state]] = serviceStatesIn(world);
    if (step.save) saved.set(step.save, state.save());
    else if (step.changes) return saved.get(step.changes).changes();
    else if (step.restore) saved.get(step.restore).restore();
    else if (step.access) return gateOf(world).calls.at(-1).access;
    else if (step.additions) return [...state.additions];
    else if (step.trap) traps.push(gateOf(world).trap(step.trap, () => true));
    else if (step.release) traps.shift().release();
    else return dump(world);
    return 'done';
  };
  const record = (world, step, i) => {
    try {
      results[i] = perform(world, step);
    } catch (error) {
      if (!(error instanceof UnrestorableState)) throw error;
      results[i] = { unrestorable: error.message };
    }
    if (i === steps.findLastIndex(({ sql }) => !sql))
      asHost(() => writeFileSync(`${folder}/results.json`, JSON.stringify(results)));
  };
  const driver = (world) => ({
    reports: {},
    start: ({ loop }) =>
      steps.forEach((step, i) => step.sql || loop.after(ms((i + 1) * slot + 1000), () => record(world, step, i))),
  });
  const load = { workload: { kind: 'closed' }, prepare: () => ({ driver }) };
  return { programs: { db: postgres(options), app: { main: 'app.cjs' }, load }, checks: [] };
}
