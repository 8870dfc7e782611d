/**
 * Makes statements fail while the simulated disk is full. A hidden call before and after a statement counts the row
 * versions that it adds. A heap-only update does not count, because it stays in its page and adds no index entry.
 * For a statement that rebuilds a table or an index, the calls look for a new file that is not empty.
 */
import { reserveOid } from '../virtual/install.ts';
import type { Statement } from './statements.ts';

/** The name of the function, and so of the column by which the server recognises its results. */
export const SPACE_FUNCTION = 'orrery_space';
export const COUNT_ROWS: string = `SELECT pg_catalog.${SPACE_FUNCTION}(false)`;
const CHECK_ROWS = `SELECT pg_catalog.${SPACE_FUNCTION}(true)`;
const CHECK_FILES = `SELECT pg_catalog.${SPACE_FUNCTION}(null)`;
/** Leaves the index that was built last as a failed concurrent build does. */
export const INVALIDATE_INDEX = 'SELECT pg_catalog.orrery_invalidate_index()';

// The counters can include earlier transactions, depending on the host's timing, but their differences cannot.
export const SPACE_SQL: string = `
${reserveOid(SPACE_FUNCTION, 'text(bool)')}
create or replace function pg_catalog.${SPACE_FUNCTION}(bool) returns text language plpgsql as $$
declare counts jsonb; grown oid;
begin
select coalesce(jsonb_object_agg(oid, added), '{}') into counts from (select oid, pg_stat_get_xact_tuples_inserted(oid) +
pg_stat_get_xact_tuples_updated(oid) - pg_stat_get_xact_tuples_hot_updated(oid) as added from pg_class
where relkind in ('r', 'm', 't')) tables where added > 0;
if not $1 then perform set_config('orrery.rows', counts::text, true),
set_config('orrery.file', max(relfilenode)::text, true) from pg_class; return ''; end if;
if $1 is null then select max(oid) into grown from pg_class
where case when relfilenode > nullif(current_setting('orrery.file'), '')::oid then pg_relation_size(oid) > 0 end;
else
select max(key::oid) into grown from jsonb_each_text(counts)
where value::int8 > coalesce((nullif(current_setting('orrery.rows'), '')::jsonb ->> key)::int8, 0);
end if;
if grown is null then return ''; end if;
if orrery_call('space') = 'free' then return ''; end if;
raise disk_full using hint = 'Check free disk space.', message = format('could not extend file "%s": No space left on device',
regexp_replace(pg_relation_filepath(grown), '/t[0-9]+_', '/t3_'));
end $$;
${reserveOid('orrery_invalidate_index', 'version()')}
create or replace function pg_catalog.orrery_invalidate_index() returns text security definer language plpgsql as $$
begin update pg_index set indisvalid = false, indisready = false
where indexrelid = (select indexrelid from pg_index order by age(xmin), indexrelid desc limit 1); return ''; end $$;`;

const STANDALONE = [
  /^vacuum (\([^)]*)?\bfull\b(?! '?(false|off|0) [,)])/,
  /^reindex (\(.*\) )?(schema|database|system)\b/,
  /^(reindex|create (unique )?index) (.* )?concurrently\b/,
  /^cluster( verbose)?$/,
  /^create database\b/,
];

/** Whether a statement writes new files, and cannot share a transaction with the hidden calls. */
export const needsSpaceAlone = ({ words }: Statement): boolean => STANDALONE.some((one) => one.test(words.join(' ')));

/** Returns the call that follows a statement, if it may need space and can share a transaction. */
export function spaceCheckOf(statement: Statement): string | undefined {
  const { words } = statement;
  const [verb = '', object = ''] = words;
  if (needsSpaceAlone(statement)) return undefined;
  if (/^(reindex|cluster|truncate|alter table)\b/.test(`${verb} ${object}`))
    return words.includes('concurrently') ? undefined : CHECK_FILES;
  if (verb === 'do') return words.some((word) => /\b(commit|rollback|call)\b/i.test(word)) ? undefined : CHECK_ROWS;
  if (verb === 'create') return /^(tablespace|subscription)$/.test(object) ? undefined : CHECK_ROWS;
  return /^(select|with|insert|update|delete|merge|copy|execute|refresh)$/.test(verb) ? CHECK_ROWS : undefined;
}
