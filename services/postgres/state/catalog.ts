/** Reads the tables of a database, and describes the state that the undo log does not cover. */
import { isOfApplication } from './undo-log.ts';

export interface Column {
  readonly name: string;
  readonly sql: string;
  /** The OID of the type or, for an array, of its elements. A domain counts as its base type. */
  readonly type: number;
  readonly isArray: boolean;
  readonly isGenerated: boolean;
  /** The value in rows that are older than the column, as the text of a record with one field. */
  readonly initial: string;
}

/** A table that stores rows. Each partition is one. */
export interface Table {
  readonly oid: string;
  readonly sql: string;
  /** The name of the table or of the root of its partitions, with the schema unless that is public. */
  readonly name: string;
  readonly columns: readonly Column[];
  /** The columns of the primary key, or else of a unique index without nulls, each with its equality operator. */
  readonly key: readonly { readonly name: string; readonly sql: string; readonly equals: string }[];
  /** The triggers and rules that also fire for a replica, such as `trigger audit`, with `always` or `replica`. */
  readonly hooks: readonly (readonly [object: string, mode: string])[];
  readonly isUnlogged: boolean;
  readonly bytes: number;
}

export const IS_OWN_RELATION: string = isOfApplication('c.oid', 'c.relnamespace');

/** Returns the SQL for the name of a relation in reports. */
export const shownName = (oid: string): string => `(select concat(nullif(nspname, 'public') || '.', relname)
from pg_class r join pg_namespace n on n.oid = relnamespace where r.oid = coalesce(pg_partition_root(${oid}), ${oid}))`;

/** Maps each type to itself or, for a domain, to the type on which it is finally based. */
const BASE_TYPES = `recursive domains(oid, base) as (select oid, typbasetype from pg_type where typtype = 'd'
union all select d.oid, typbasetype from domains d join pg_type t on t.oid = d.base and typtype = 'd'),
bases as (select d.oid, base from domains d join pg_type t on t.oid = d.base and typtype <> 'd')`;

/** Returns each `Table` as JSON. */
export const TABLES: string = `
with ${BASE_TYPES}
select json_build_object('oid', c.oid, 'sql', c.oid::regclass, 'name', ${shownName('c.oid')},
'isUnlogged', relpersistence = 'u', 'bytes', pg_relation_size(c.oid),
'columns', array(select json_build_object('name', attname, 'sql', quote_ident(attname), 'isGenerated', attgenerated <> '',
  'initial', row(array_to_string(attmissingval, ''))::text, 'isArray', t.typcategory = 'A', 'type', (case when t.typcategory = 'A'
  then coalesce((select base from bases where oid = t.typelem), t.typelem) else t.oid end)::int8)
  from pg_attribute join pg_type t on t.oid = coalesce((select base from bases where oid = atttypid), atttypid)
  where attrelid = c.oid and attnum > 0 and not attisdropped order by attnum),
'key', array(select json_build_object('name', attname, 'sql', quote_ident(attname), 'equals',
  (select format('operator(%s.%s)', oprnamespace::regnamespace, oprname) from pg_opclass o
  join pg_amop on amopfamily = opcfamily and amoplefttype = opcintype and amoprighttype = opcintype and amopstrategy = 3
  join pg_operator p on p.oid = amopopr where o.oid = indclass[n]))
  from (select * from pg_index where indrelid = c.oid and indisunique and indisvalid and indpred is null and indexprs is null
  and not indisexclusion and not exists (select from pg_attribute where attrelid = c.oid and attnum = any(indkey) and not attnotnull)
  order by indisprimary desc, indexrelid limit 1) i, generate_series(0, indnkeyatts - 1) n, pg_attribute
  where attrelid = c.oid and attnum = indkey[n] order by n),
'hooks', array(select json_build_array(object, case mode when 'A' then 'always' else 'replica' end) from (
  select format('trigger %I', tgname), tgenabled from pg_trigger where tgrelid = c.oid and tgname !~ '^orrery_undo_'
  union all select format('rule %I', rulename), ev_enabled from pg_rewrite where ev_class = c.oid) hooks(object, mode)
  where mode in ('A', 'R') order by object))
from pg_class c where relkind = 'r' and ${IS_OWN_RELATION} order by c.oid`;

/** The search path for the functions that constraints, indexes and generated columns call. */
export const SEARCH_PATH = `select string_agg(quote_ident(nspname), ',' order by nspname <> 'pg_catalog', nspname <> 'public', oid)
from pg_namespace where nspname !~ '^pg_(toast|temp)|^information_schema$'`;

/**
 * Returns the objects of the schema, each with the hashes of its parts. DDL that keeps all parts is harmless, as when
 * a program creates its functions again at each start. Constraints and indexes have no names here, because some ORMs
 * add a copy of them each time.
 */
export const DEFINITIONS: string = `
with relations as materialized (select c.*, format('%s %s', case relkind when 'v' then 'view' when 'm' then 'materialized view'
when 'S' then 'sequence' when 'c' then 'type' else 'table' end, concat(nullif(nspname, 'public') || '.', relname)) as object
from pg_class c join pg_namespace n on n.oid = relnamespace where relkind not in ('i', 'I') and ${IS_OWN_RELATION})
select 'the ' || object, string_agg(distinct md5(definition), ',' order by md5(definition)) from (
select object, concat_ws(' ', case when relkind in ('r', 'p') then row(oid,
(select count(*) from pg_attribute where attrelid = relations.oid and attisdropped)) end, relrowsecurity, relforcerowsecurity,
relacl, pg_partition_root(oid), case when relkind = 'm' and relispopulated then
query_to_xml(format('select sum(hashtextextended((t.*)::text, 0)) from %s t', oid::regclass), false, true, '') end) from relations
union all select object, concat_ws(' ', attnum, attname, atttypid, atttypmod, attnotnull, pg_get_expr(adbin, adrelid))
from relations r join pg_attribute on attrelid = r.oid and attnum > 0 left join pg_attrdef on adrelid = r.oid and adnum = attnum
union all select object, pg_get_constraintdef(k.oid) from relations r join pg_constraint k on conrelid = r.oid
union all select object, substring(pg_get_indexdef(indexrelid) from ' USING .*') from relations r join pg_index on indrelid = r.oid and indisunique
union all select object, pg_get_triggerdef(t.oid) || tgenabled::text from relations r join pg_trigger t on tgrelid = r.oid and tgconstraint = 0
union all select object, pg_get_ruledef(w.oid) from relations r join pg_rewrite w on ev_class = r.oid
union all select object, concat_ws(' ', polcmd, polroles, pg_get_expr(polqual, polrelid), pg_get_expr(polwithcheck, polrelid))
from relations r join pg_policy on polrelid = r.oid
union all select 'function ' || proname, concat(prosrc, pg_get_function_sqlbody(oid)) from pg_proc where ${isOfApplication('oid', 'pronamespace')}
union all select 'type ' || typname, enumlabel from pg_enum join pg_type t on t.oid = enumtypid
union all select 'schema ' || nspname, '' from pg_namespace where nspname !~ '^pg_'
) objects(object, definition) group by object order by object`;

/** No trigger reports a change of these objects. The query returns one row with a value for each. */
export const UNWATCHED = {
  objects: ['the list of databases', 'the list of roles', 'a large object'],
  sql: `select (select string_agg(oid || datname, ',' order by oid) from pg_database),
(select string_agg(rolname, ',' order by rolname) from pg_authid),
concat((select sum(oid::int8) from pg_largeobject_metadata), ' ', (select sum(xmin::text::int8) from pg_largeobject))`,
} as const;
