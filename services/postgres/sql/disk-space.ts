/**
 * Makes statements fail while the simulated disk is full. A hidden call before and after a statement counts the row
 * versions that it adds. A heap-only update does not count, because it stays in its page and adds no index entry.
 */
import { reserveOid } from '../virtual/install.ts';
import type { Statement } from './statements.ts';

/** The name of the function, and so of the column by which the server recognises its results. */
export const SPACE_FUNCTION = 'orrery_space';
export const COUNT_ROWS: string = `SELECT pg_catalog.${SPACE_FUNCTION}(false)`;
export const CHECK_SPACE: string = `SELECT pg_catalog.${SPACE_FUNCTION}(true)`;

// The counters can include earlier transactions, depending on the host's timing, but their differences cannot.
export const SPACE_SQL: string = `
${reserveOid(SPACE_FUNCTION, 'text(bool)')}
create or replace function pg_catalog.${SPACE_FUNCTION}(bool) returns text language plpgsql as $$
declare counts jsonb; grown oid;
begin
select coalesce(jsonb_object_agg(oid, added), '{}') into counts from (select oid, pg_stat_get_xact_tuples_inserted(oid) +
pg_stat_get_xact_tuples_updated(oid) - pg_stat_get_xact_tuples_hot_updated(oid) as added from pg_class
where relkind in ('r', 'm', 't')) tables where added > 0;
if not $1 then perform set_config('orrery.rows', counts::text, true); return ''; end if;
select max(key::oid) into grown from jsonb_each_text(counts)
where value::int8 > coalesce((nullif(current_setting('orrery.rows'), '')::jsonb ->> key)::int8, 0);
if grown is null then return ''; end if;
if orrery_call('space') = 'free' then return ''; end if;
raise disk_full using hint = 'Check free disk space.', message = format('could not extend file "%s": No space left on device',
regexp_replace(pg_relation_filepath(grown), '/t[0-9]+_', '/t3_'));
end $$;`;

/** Whether a statement can add rows, and can share a transaction with the hidden calls. */
export function mayNeedSpace({ words }: Statement): boolean {
  const [verb = ''] = words;
  if (verb === 'do') return !words.some((word) => /\b(commit|rollback|call)\b/i.test(word));
  if (verb === 'create')
    return !/^(database|tablespace|subscription)$/.test(words[1] ?? '') && !words.includes('concurrently');
  return /^(select|with|insert|update|delete|merge|copy|execute|refresh)$/.test(verb);
}
