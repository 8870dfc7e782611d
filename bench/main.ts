/** The entry point of `npm run bench`. See options.ts for its options. */
import { ConfigError } from '../sim/base/errors.ts';
import { growthTable } from './growth-table.ts';
import { machine, machineText } from './machine.ts';
import { measureApart, measureHere, RowFailure } from './measure-apart.ts';
import { HELP, readOptions, type Options } from './options.ts';
import { inPackage } from '../harness/host/package-paths.ts';
import { isMet, type Line, type Measured, type Row, type Scale } from './base/row.ts';
import { ROWS } from './rows.ts';
import { scheduleTable } from './schedule-table.ts';
import { searchTable } from './search-table.ts';
import { summary, table } from './table.ts';

const FULL: Scale = { rounds: 7, size: 1 };
const QUICK: Scale = { rounds: 3, size: 0.2 };

const print = (text: string): void => void process.stderr.write(text);

/** Measures a row, and reports progress on stderr. */
function measured(row: Row, scale: Scale): Measured {
  print(`${row.name} …`);
  const began = performance.now();
  try {
    return measureApart(inPackage('dist/bench/main.js'), row, scale);
  } finally {
    print(` ${((performance.now() - began) / 1_000).toFixed(1)} s\n`);
  }
}

/** Returns the rows that could be measured. Failures are reported on stderr. */
function measureAll({ rows, quick, against, project }: Options): readonly Measured[] {
  const scale = { ...(quick ? QUICK : FULL), ...(against && { against }), ...(project && { project }) };
  return rows.flatMap((row) => {
    try {
      return [measured(row, scale)];
    } catch (error) {
      if (!(error instanceof RowFailure)) throw error;
      print(`${error.message}\n`);
      process.exitCode = 1;
      return [];
    }
  });
}

function linesOf({ entries, peak }: Measured): Line[] {
  const lines = entries.filter((entry): entry is Line => entry.table === undefined);
  return lines.map((line, i) => (i === 0 ? { ...line, peak } : line));
}

function tables(all: readonly Measured[]): string {
  const entries = all.flatMap((one) => one.entries);
  const lines = all.flatMap(linesOf);
  const growth = entries.filter((entry) => entry.table === 'growth');
  const schedules = entries.filter((entry) => entry.table === 'schedules');
  const searches = entries.filter((entry) => entry.table === 'searches');
  const parts = [
    `${machineText(machine())}\n`,
    ...(lines.length === 0 ? [] : [table(lines)]),
    ...(growth.length === 0 ? [] : [growthTable(growth)]),
    ...(schedules.length === 0 ? [] : [scheduleTable(schedules)]),
    ...(searches.length === 0 ? [] : [searchTable(searches)]),
    ...(lines.some((line) => isMet(line) !== undefined) ? [summary(lines)] : []),
  ];
  return `\n${parts.join('\n')}`;
}

function measureAndShow(options: Options): string {
  const began = new Date();
  const rows = measureAll(options);
  if (!options.json) return tables(rows);
  const scale = options.quick ? 'quick' : 'full';
  return `${JSON.stringify({ date: began.toISOString(), scale, machine: machine(), rows }, null, 2)}\n`;
}

try {
  if (!(await measureHere(ROWS))) {
    const options = readOptions(process.argv.slice(2), ROWS);
    process.stdout.write(options.help ? HELP : measureAndShow(options));
  }
} catch (error) {
  const usage = error instanceof ConfigError;
  if (!usage && !(error instanceof RowFailure)) throw error;
  print(`${error.message}\n`);
  process.exitCode = usage ? 2 : 1;
}
