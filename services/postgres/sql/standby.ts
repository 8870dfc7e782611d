/**
 * Makes a session look like one on a hot standby. The engine is not in recovery, so the session is read-only by a setting
 * that the client can neither see nor change, and what only recovery forbids is rejected here.
 */
import type { Login } from '../engine/engine.ts';
import { Cursor, message, typeOf } from '../engine/wire.ts';
import { replace } from '../virtual/install.ts';
import { customName } from './settings.ts';
import { statementsOf, type Statement } from './statements.ts';

const READ_ONLY = 'default_transaction_read_only';
const HOT_STANDBY = 'in_hot_standby';
/** The client sees custom settings in place of these. */
const SHOWN = [READ_ONLY, HOT_STANDBY];

/** The setting that turns on the guards in function bodies. */
export const IN_RECOVERY = 'orrery.in_recovery';

export const isStandbyLogin = ({ parameters }: Login): boolean => parameters[customName(HOT_STANDBY)] === 'on';

export const standbyLogin = ({ parameters, password }: Login): Login => ({
  password,
  parameters: {
    ...parameters,
    [customName(HOT_STANDBY)]: 'on',
    [customName(READ_ONLY)]: parameters[READ_ONLY] ?? 'off',
    [READ_ONLY]: 'on',
    [IN_RECOVERY]: 'on',
  },
});

/** Corrects the ParameterStatus messages of a login, by which libpq implements `target_session_attrs`. */
export function standbyStatus(one: Buffer, { parameters }: Login): Buffer {
  const name = typeOf(one) === 'S' ? new Cursor(one).string() : '';
  return SHOWN.includes(name) ? message('S', name, parameters[customName(name)] as string) : one;
}

const rejection = (code: string, text: string): string => `pg_catalog.orrery_reject('${code}', '${text}')`;
const duringRecovery = (command: string): string => rejection('25006', `cannot execute ${command} during recovery`);
const NO_READ_WRITE = rejection('0A000', 'cannot set transaction read-write mode during recovery');
const NO_SERIALIZABLE = rejection('0A000', 'cannot use serializable mode in a hot standby');

const SET = '^set (?:local |session )?';
const OFF = '(?:off|f|false|no?|0)$';
const MODES = `(?:^begin|^start|${SET}transaction) .*`;
const READ_WRITE = new RegExp(`${MODES}read write|${SET}transaction_read_only (?:to|=) ${OFF}`);
const SERIALIZABLE = new RegExp(`(?:${MODES}|${SET}transaction_isolation (?:to|=) )serializable`);
const SETS_DEFAULT = new RegExp(`(?:${SET}|^reset )${READ_ONLY}`);
const FORBIDDEN =
  /^(?:listen|notify|vacuum|analyze|reindex|cluster|prepare transaction|(?:commit|rollback) prepared)\b/;

const textOf = (words: readonly string[]): string => words.join(' ').replace(/['"]/g, '').toLowerCase();

/** Returns the name of a command that recovery forbids, although a read-only transaction allows it. */
export function forbiddenCommand(words: readonly string[]): string | undefined {
  const text = textOf(words);
  const isStrongLock = words[0] === 'lock' && !/ in (?:access share|row share|row exclusive) mode/.test(text);
  return isStrongLock ? 'LOCK TABLE' : FORBIDDEN.exec(text)?.[0].toUpperCase();
}

function replacementOf({ words }: Statement): string | undefined {
  const text = textOf(words);
  const command = forbiddenCommand(words);
  if (command !== undefined) return `select ${duringRecovery(command)}`;
  if (SERIALIZABLE.test(text)) return `select ${NO_SERIALIZABLE}`;
  if (READ_WRITE.test(text)) return `select ${NO_READ_WRITE}`;
  if (SETS_DEFAULT.test(text)) return text.replace(READ_ONLY, `"${customName(READ_ONLY)}"`);
  if (text.startsWith('set session characteristics ')) return text.replaceAll('read write', 'read only');
  const shown = SHOWN.find((name) => text === `show ${name}`);
  return shown && `select pg_catalog.current_setting('${shown}') as ${shown}`;
}

/** Replaces the statements whose result differs between a read-only session and a standby. */
export function standbySql(sql: string): string {
  let result = '';
  let from = 0;
  for (const statement of statementsOf(sql)) {
    const replacement = replacementOf(statement);
    if (replacement === undefined) continue;
    result += sql.slice(from, statement.start) + replacement;
    from = statement.end;
  }
  return result + sql.slice(from);
}

/** Replaces a function with one that returns `onStandby` on a standby. The original is `orrery_primary_NAME`. */
function branched(name: string, types: readonly string[], result: string, onStandby: string): string {
  const original = `orrery_primary_${name}(${types.map((_, i) => `$${i + 1}`).join()})`;
  return `
alter function pg_catalog.${name}(${types.join()}) rename to orrery_primary_${name};
create function pg_catalog.${name}(${types.join()}) returns ${result}
return case when pg_is_in_recovery() then ${onStandby} else ${original} end;`;
}

const SHOWN_NAME = `case lower($1) ${SHOWN.map((name) => `when '${name}' then '${customName(name)}'`).join(' ')} else $1 end`;

/** Each server has its own advisory locks, so the standby's keys are mapped to others. */
const KEY_MASK = 0x5bd1e995;
const ADVISORY_LOCKS = [
  'advisory_lock',
  'advisory_xact_lock',
  'try_advisory_lock',
  'try_advisory_xact_lock',
  'advisory_unlock',
]
  .flatMap((name) => [`pg_${name}`, `pg_${name}_shared`])
  .flatMap((name) => {
    const result = /try|unlock/.test(name) ? 'bool' : 'void';
    return [
      branched(name, ['int8'], result, `orrery_primary_${name}($1 # (${KEY_MASK}::int8 << 32))`),
      branched(name, ['int', 'int'], result, `orrery_primary_${name}($1 # ${KEY_MASK}, $2)`),
    ];
  });

const NO_TRANSACTION_ID = duringRecovery('pg_current_xact_id()');

/** Runs before the migrations of a service with a standby. */
export const STANDBY_SQL: string = [
  `create function pg_catalog.orrery_reject(code text, reason text) returns text language plpgsql as $$
begin raise using errcode = code, message = reason; end $$;`,
  replace(
    'pg_is_in_recovery',
    '',
    `bool stable return orrery_host_current_setting('${customName(HOT_STANDBY)}', true) is not distinct from 'on'`,
  ),
  branched('current_setting', ['text'], 'text stable', `orrery_primary_current_setting(${SHOWN_NAME})`),
  branched('current_setting', ['text', 'bool'], 'text stable', `orrery_primary_current_setting(${SHOWN_NAME}, $2)`),
  branched(
    'set_config',
    ['text', 'text', 'bool'],
    'text',
    `orrery_primary_set_config(regexp_replace($1, '(?i)^${READ_ONLY}$', '${customName(READ_ONLY)}'), $2, $3)`,
  ),
  branched('pg_notify', ['text', 'text'], 'void', `${duringRecovery('NOTIFY')}::void`),
  branched('txid_current', [], 'int8 stable', `${NO_TRANSACTION_ID}::int8`),
  branched('pg_current_xact_id', [], 'xid8 stable', `${NO_TRANSACTION_ID}::xid8`),
  ...['lsn', 'insert_lsn', 'flush_lsn'].map((name) =>
    branched(`pg_current_wal_${name}`, [], 'pg_lsn', `${rejection('55000', 'recovery is in progress')}::pg_lsn`),
  ),
  ...ADVISORY_LOCKS,
].join('');

const REPLICATION_STATE =
  /\bpg_(?:stat_replication|stat_wal_receiver|last_wal_\w+_lsn|last_xact_replay_timestamp|promote|\w*wal_replay_\w+)\b/i;

/** Returns the reason for a gap if `sql` reads or controls the replication between the two machines. */
export function replicationUse(sql: string): string | undefined {
  const [name] = REPLICATION_STATE.exec(sql) ?? [];
  return name && `${name} needs streaming replication, which is not simulated. Turn off the code that uses it`;
}
