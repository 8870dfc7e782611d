/** Recognises the common functions of PostgreSQL and of its extensions pgcrypto and uuid-ossp, where no catalog is at hand. */
import { wordList } from '../../../sim/base/word-list.ts';

const FAMILY =
  /^(?:pg_|jsonb?_|array_|regexp_|string_to_|date_|make_(?:date|time|interval)|bool_|bit_|percentile_|stddev|uuid_?(?:generate_)?v\d|ts_|txid_|current_|has_\w+_privilege$|(?:plain|phrase|websearch_)?to_ts|(?:int[48]|num|ts|tstz|date)range$)/;

const NAMES: ReadonlySet<string> = new Set(
  wordList(`abs acos age ascii asin atan atan2 avg btrim cardinality cast ceil ceiling char char_length character chr
  clock_timestamp coalesce col_description concat concat_ws convert_from convert_to cos count crypt cume_dist currval date
  decimal decode degrees dense_rank digest div encode every exp extract first_value floor format format_type gen_random_bytes
  gen_random_uuid gen_salt generate_series generate_subscripts greatest hashtext hashtextextended hmac initcap interval isempty
  isfinite json lag last_value lastval lead least left length ln localtime localtimestamp log lower lpad ltrim max md5 min mod
  mode nextval now nth_value ntile nullif num_nonnulls num_nulls numeric obj_description octet_length overlaps overlay
  percent_rank pi point position pow power quote_ident quote_literal radians random rank repeat replace reverse right round
  row_number row_to_json rpad rtrim set_config setval setweight sha256 sha512 sign sin split_part sqrt starts_with
  statement_timestamp string_agg strpos substr substring sum tan text time timestamp timestamptz timezone to_char to_date to_hex
  to_json to_jsonb to_number to_regclass to_timestamp transaction_timestamp translate trim trunc unnest upper varchar variance
  version width_bucket`),
);

export const isBuiltIn = (name: string): boolean => NAMES.has(name) || FAMILY.test(name);
