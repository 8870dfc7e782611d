/**
 * The SQL that makes process ids, sleeps and timeouts virtual. Each engine defines the two functions on which it builds:
 * `orrery_call`, which asks the simulated server, and `orrery_pid`, which translates a process id.
 */
import { replace, reserveOid } from '../virtual/install.ts';
import { SPACE_SQL } from './disk-space.ts';
import { CLUSTER_FOLDER, SHOWN_FOLDER, SOCKET_OPTIONS, TIMEOUTS, TRACKED } from './settings.ts';

const quoted = (names: readonly string[]): string => names.map((name) => `'${name}'`).join();

const shown = (value: string): string => `regexp_replace(${value}, '${CLUSTER_FOLDER}', '${SHOWN_FOLDER}')`;

// The call of now() fixes the start of a procedure's transaction before time passes.
const SLEEP = `
${replace('pg_sleep', 'float8', "void strict language plpgsql as $$ begin perform now(); perform orrery_call('sleep ' || $1); end $$")}
${replace('pg_sleep_for', 'interval', "void strict language sql as 'select pg_sleep(extract(epoch from $1))'")}
${replace('pg_sleep_until', 'timestamptz', "void strict language sql as 'select pg_sleep_for($1 - clock_timestamp())'")}`;

// The original set_config validates and normalises a timeout, and is undone before PostgreSQL can start a timer.
// `orrery_amount` converts a value to a number in the unit of its setting.
const SETTINGS = `
${reserveOid('orrery_amount', 'textcat(text, text)')}
create or replace function pg_catalog.orrery_amount(text, text) returns text stable strict language plpgsql as $$
declare socket json := json '${JSON.stringify(SOCKET_OPTIONS)}' -> $1;
begin return coalesce(nullif(round(case when $2 ~ '[a-z] *$'
then extract(epoch from $2::interval) * 1000 / coalesce((socket ->> 'unit')::int, 1) else $2::numeric end), 0)::text,
socket ->> 'fallback', '0'); end $$;
create function pg_catalog.orrery_setting(text) returns text immutable return case
when lower($1) in (${quoted([...TIMEOUTS, 'max_connections'])}) then regexp_replace($1, '_(?=[^_]*$)', '.') else $1 end;
create function pg_catalog.orrery_report() returns text
return orrery_call('settings ' || json_build_array(${TRACKED.map((name) => `current_setting('${name}')`).join()})::text);
${replace('current_setting', 'text', `text stable strict return ${shown('orrery_host_current_setting(orrery_setting($1))')}`)}
${replace('current_setting', 'text, bool', `text stable strict return ${shown('orrery_host_current_setting(orrery_setting($1), $2)')}`)}
${replace(
  'set_config',
  'text, text, bool',
  `text language plpgsql as $$
declare result text; original text; proxy text := regexp_replace(lower($1), '^(transaction|client)_.*', 'lock_timeout');
begin
if lower($1) in (${quoted(TIMEOUTS)}) then
original := orrery_host_current_setting(proxy);
if $2 is not null then result := orrery_host_set_config(proxy, $2, true); end if;
perform orrery_host_set_config(proxy, original, true);
if proxy ~ '^tcp' then result := orrery_amount(proxy, $2);
if result::int > (json '${JSON.stringify(SOCKET_OPTIONS)}' -> proxy ->> 'max')::int then return current_setting(proxy); end if;
end if;
result := orrery_host_set_config(orrery_setting($1), result, $3);
else
result := orrery_host_set_config($1, $2, $3);
if lower($1) <> 'synchronous_commit' then return result; end if;
end if;
perform orrery_report();
return result;
end $$`,
)}
${replace('pg_reload_conf', '', "bool return orrery_gap('pg_reload_conf() is not supported. Use the option settings of postgres()')::bool")}`;

// A TOASTed rule would take an OID, and so change those of the user's tables, which are part of digests.
const VIEWS = `
alter table pg_rewrite alter ev_action set storage main;
create or replace view pg_catalog.pg_settings as select name, case when name ~ '^(in_hot_standby|default_transaction_read_only)$'
then coalesce(nullif(orrery_host_current_setting(regexp_replace(name, '_(?=[^_]*$)', '.'), true), ''), setting)
when orrery_setting(name) = name then ${shown('setting')}
else orrery_amount(name, current_setting(name)) end as setting, unit, category, short_desc,
extra_desc, context, vartype, source, min_val, max_val, enumvals, boot_val, ${shown('reset_val')} as reset_val,
${shown('sourcefile')} as sourcefile, sourceline, pending_restart from pg_show_all_settings();
alter table pg_rewrite alter ev_action set storage extended;
alter view pg_catalog.pg_stat_activity rename to orrery_host_activity;
alter view pg_catalog.pg_locks rename to orrery_host_locks;
create function pg_catalog.orrery_sessions() returns json
return coalesce(nullif(current_setting('orrery.sessions', true), ''), orrery_call('sessions'))::json;
create view pg_catalog.pg_stat_activity as select d.oid as datid, s.datname, s.pid, null::int as leader_pid,
r.oid as usesysid, s.usename, coalesce(h.application_name, '') as application_name, s.client_addr, null::text as client_hostname, s.client_port,
orrery_time(s.started) as backend_start, orrery_time(s.began) as xact_start, orrery_time(s.asked) as query_start,
orrery_time(s.changed) as state_change, s.wait_event_type, s.wait_event, s.state, h.backend_xid, h.backend_xmin,
null::int8 as query_id, s.query, text 'client backend' as backend_type
from json_to_recordset(orrery_sessions()) as s(datname name, pid int, usename name, client_addr inet, client_port int,
started int8, began int8, asked int8, changed int8, wait_event_type text, wait_event text, state text, query text)
left join orrery_host_activity h on orrery_pid(h.pid) = s.pid
left join pg_database d on d.datname = s.datname left join pg_roles r on r.rolname = s.usename order by s.pid;
create view pg_catalog.pg_locks as select locktype, database, relation, page, tuple,
case when virtualxid is not null then orrery_pid(pid) || '/1' end as virtualxid, transactionid, classid, objid, objsubid,
coalesce(orrery_pid(pid), -1) || '/1' as virtualtransaction, orrery_pid(pid) as pid, mode, granted, fastpath,
null::timestamptz as waitstart from orrery_host_locks where pid is null or orrery_pid(pid) is not null
order by 12, 1, 2, 3, 4, 5, transactionid::text, 8, 9, 10, 13;
grant select on pg_catalog.pg_stat_activity, pg_catalog.pg_locks to public;`;

const PIDS = `
create function pg_catalog.orrery_signal(action text, target int) returns bool language plpgsql as $$
declare owner name := (select s ->> 'usename' from json_array_elements(orrery_sessions()) s where (s ->> 'pid')::int = target);
begin
if owner is null then raise warning 'PID % is not a PostgreSQL backend process', target; return false; end if;
if not pg_has_role(owner, 'usage') and not pg_has_role('pg_signal_backend', 'usage') then
raise insufficient_privilege using message = 'permission denied to ' || action || ' process'; end if;
return orrery_call(action || ' ' || target) = 'true';
end $$;
${replace('pg_backend_pid', '', "int stable return current_setting('orrery.pid')::int")}
${replace('pg_cancel_backend', 'int', "bool strict return orrery_signal('cancel', $1)")}
${replace('pg_terminate_backend', 'int, int8', "bool strict return orrery_signal('terminate', pid)", 'pid int, timeout int8 default 0')}
${replace(
  'pg_blocking_pids',
  'int',
  `int[] strict return array(select coalesce(orrery_pid(blocker), 0) from orrery_host_locks l,
unnest(orrery_host_pg_blocking_pids(l.pid)) blocker where not granted and orrery_pid(l.pid) = $1 order by 1)`,
)}`;

const ADDRESSES = ['inet_client_addr', 'inet_client_port', 'inet_server_addr', 'inet_server_port']
  .map((name, i) => {
    const type = name.endsWith('addr') ? 'inet' : 'int';
    return `
alter function pg_catalog.${name}() rename to orrery_host_${name};
${reserveOid(name, `orrery_host_${name}()`)}
create or replace function pg_catalog.${name}() returns ${type} stable
return nullif(split_part(current_setting('orrery.ends', true), ',', ${i + 1}), '')::${type};`;
  })
  .join('');

/** `orrery_tables` lists the user's tables that this transaction has read. */
const READS = `
create function pg_catalog.orrery_tables(out name text, out has_rows bool) returns setof record language plpgsql as $$
begin
for name in select distinct c.oid::regclass::text from orrery_host_locks l join pg_class c on c.oid = l.relation
where l.pid = orrery_host_pg_backend_pid() and c.oid >= 16384 and c.relkind in ('r', 'p', 'm') order by 1 loop
execute 'select exists (select from ' || name || ')' into has_rows;
return next;
end loop;
end $$;`;

/** A superuser runs this once after VIRTUAL_SQL, with `allow_system_table_mods`. */
export const SESSION_SQL: string = SLEEP + SETTINGS + VIEWS + PIDS + ADDRESSES + SPACE_SQL + READS;
