/**
 * The SQL of the undo log. Triggers append each row version that a transaction adds or removes. The log has no index and
 * no sequence, and clients never read it, so it causes neither lock waits nor serialization failures. Its objects are in
 * pg_catalog and its triggers are marked as internal, which hides them from tools that inspect the schema.
 */
import { quoteLiteral } from '../../../sim/base/sql-quoting.ts';
import { ADMIN } from '../cluster/configuration.ts';

/** With these settings, equal rows have equal texts, and reading a text gives exactly its row. */
const TEXT_FORMAT: Readonly<Record<string, string>> = {
  DateStyle: 'ISO',
  IntervalStyle: 'postgres',
  TimeZone: 'UTC',
  extra_float_digits: '3',
  bytea_output: 'hex',
  lc_monetary: 'C',
  search_path: 'pg_catalog',
};

/** The settings of the session that reads the log and restores rows. As a replica, it fires no ordinary trigger or rule. */
export const ADMIN_SETTINGS: Readonly<Record<string, string>> = {
  ...TEXT_FORMAT,
  session_replication_role: 'replica',
  allow_system_table_mods: 'on',
  default_transaction_read_only: 'off',
  default_transaction_isolation: 'read committed',
  standard_conforming_strings: 'on',
  client_encoding: 'UTF8',
  client_min_messages: 'error',
  array_nulls: 'on',
  xmloption: 'content',
};

export const textArray = (texts: readonly string[]): string => `array[${texts.map(quoteLiteral).join()}]::text[]`;

/** Holds for the permanent relations and other objects of the application, given their OID and that of their schema. */
export const isOfApplication = (oid: string, schema: string): string =>
  `${oid} >= 16384 and ${schema} in (select oid from pg_namespace where nspname !~ '^pg_')`;

/** The values of `relation` for entries that are not rows: DDL, and the description of a change that the log lacks. */
export const DDL_ENTRY = '0';
export const LOSS_ENTRY = '1';

/** The entry for a new table other than a partition. `removed` is its OID. */
export const TABLE_ENTRY = '2';
/** The value of `removed` for a row of a new table whose statement satisfies `MAY_SEED`. */
export const SEED_MARK = 'seed';

/** A statement that seeds a table has no parameters or skips existing rows, and neither returns nor updates rows. */
const MAY_SEED = String.raw`(current_query() !~ '[$]\d' or current_query() ~* '\mdo\s+nothing\M')
and (current_query() !~* '\m(returning|do\s+update)\M' or current_query() ~* '\mcreate\s+table\M')`;

const IS_UNWATCHED = `relkind = 'r' and ${isOfApplication('oid', 'relnamespace')}
and (select count(*) from pg_trigger where tgrelid = c.oid and tgname ~ '^orrery_undo_' and tgenabled = 'A') < 2`;

/** Returns PL/pgSQL that adds the triggers to the table in the variable `name`. */
const addTriggers = (argument: '' | 'new'): string => `
execute format('create trigger orrery_undo_row after insert or update or delete on %1$s for each row
when (session_user <> ''${ADMIN}'') execute function orrery_undo_row(${argument});
create trigger orrery_undo_truncate before truncate on %1$s execute function orrery_undo_truncate()', name);
update pg_trigger set tgenabled = 'A', tgisinternal = true where tgrelid = name and tgname ~ '^orrery_undo_';`;

const DEFINER = `language plpgsql security definer set standard_conforming_strings = on ${Object.entries(TEXT_FORMAT)
  .map(([name, value]) => `set ${name} = ${quoteLiteral(value)}`)
  .join(' ')}`;

const EVENT_TRIGGERS = ['ddl_command_end', 'sql_drop', 'table_rewrite'].map(
  (event) => `
create event trigger orrery_undo_${event} on ${event} execute function orrery_undo_ddl();
alter event trigger orrery_undo_${event} enable always;`,
);

// TRUNCATE also removes the rows that the snapshot of its transaction does not see.
const CREATE_LOG = `
create table pg_catalog.orrery_undo (relation oid, removed text, added text);
alter table orrery_undo replica identity full;
create function pg_catalog.orrery_undo_fail(text) returns void language plpgsql as $$ begin raise using message = $1; end $$;
create function pg_catalog.orrery_undo_row() returns trigger ${DEFINER} as $$ begin
insert into orrery_undo values (tg_relid,
case when tg_nargs > 0 and tg_op = 'INSERT' and ${MAY_SEED} then '${SEED_MARK}' else old::text end, new::text);
return null;
end $$;
create function pg_catalog.orrery_undo_truncate() returns trigger ${DEFINER} as $$ begin
execute format('insert into orrery_undo select %s, (t.*)::text from only %s t', tg_relid, tg_relid::regclass);
if exists (select from pg_last_committed_xact() last
where age(last.xid) <= age(pg_snapshot_xmax(pg_current_snapshot())::xid)
or last.xid in (select running::xid from pg_snapshot_xip(pg_current_snapshot()) running)) then
insert into orrery_undo values (${LOSS_ENTRY}, format('a transaction with an outdated snapshot has truncated %s', tg_table_name));
end if;
return null;
end $$;
create function pg_catalog.orrery_undo_ddl() returns event_trigger ${DEFINER} as $$ declare name regclass; begin
if session_user = '${ADMIN}' then return;
elsif tg_event = 'table_rewrite' then
insert into orrery_undo select ${LOSS_ENTRY}, format('%s has rewritten %s', tg_tag, relname) from pg_class
where oid = pg_event_trigger_table_rewrite_oid() and relpersistence <> 't';
elsif tg_event = 'sql_drop' then
insert into orrery_undo select ${DDL_ENTRY} from pg_event_trigger_dropped_objects() where original and not is_temporary limit 1;
else
insert into orrery_undo select ${DDL_ENTRY} from pg_event_trigger_ddl_commands() where schema_name is distinct from 'pg_temp' limit 1;
for name in select oid from pg_class c where oid in (select objid from pg_event_trigger_ddl_commands()
where command_tag in ('CREATE TABLE', 'CREATE TABLE AS', 'SELECT INTO')) and ${IS_UNWATCHED} order by 1 loop
${addTriggers('new')}
insert into orrery_undo select ${TABLE_ENTRY}, oid::text from pg_class where oid = name and not relispartition;
end loop;
end if;
end $$;
${EVENT_TRIGGERS.join('')}`;

/** Creates the log unless it exists, empties it, and gives each table new triggers unless it has working ones. */
export const INSTALL: string = `
do $install$ declare name regclass; begin
if to_regclass('orrery_undo') is null then ${CREATE_LOG} end if;
delete from orrery_undo;
for name in select oid from pg_class c where ${IS_UNWATCHED} order by 1 loop
execute format('drop trigger if exists orrery_undo_row on %1$s; drop trigger if exists orrery_undo_truncate on %1$s', name);
${addTriggers('')}
end loop;
end $install$`;

/** Returns the names of the tables that lack working triggers. */
export const UNWATCHED_TABLES: string = `select relname from pg_class c where ${IS_UNWATCHED} order by oid`;

export const MAX_ROWS = 50_000;
export const MAX_MEGABYTES = 32;

/** Removes the committed entries and returns them. The first entry beyond a limit has a null relation, and is the last. */
export const TAKE_ENTRIES: string = `
with taken as (delete from orrery_undo returning *), sized as (select *, row_number() over so_far as n,
coalesce(octet_length(removed), 0) + coalesce(octet_length(added), 0) as size,
sum(coalesce(octet_length(removed), 0) + coalesce(octet_length(added), 0)) over so_far as total
from taken window so_far as (rows unbounded preceding))
select case when n <= ${MAX_ROWS} and total <= ${MAX_MEGABYTES * 2 ** 20} then relation end, removed, added
from sized where n <= ${MAX_ROWS + 1} and total - size <= ${MAX_MEGABYTES * 2 ** 20}`;

/** Frees the space of the entries that were taken. It fails if an open transaction has written to the log. */
export const SHRINK_LOG = `lock orrery_undo nowait;
do $$ begin if not exists (select from orrery_undo) then truncate orrery_undo; end if; end $$`;
