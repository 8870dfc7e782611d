/** Infers what a document left out from error responses. The parsers in errors/ read each library's format. */
import { snakeCase } from '../../../sim/base/text.ts';
import type { Fields } from './api.ts';
import type { Complaint } from './errors/complaint.ts';
import { readErrors } from './errors/read-errors.ts';
import { normalise, referredKind, stem } from './names.ts';
import type { FieldDetails, RequestFields } from './request-fields.ts';
import { asFields, asList, asNumber } from './schema.ts';

/** The corrections for one field of one operation. */
export interface Repair {
  readonly name: string;
  /** Whether the document lacks the field, so that it must be added. */
  readonly added: boolean;
  /** The place of an added field, if it is not the usual one for the method. */
  readonly in?: 'header' | 'query' | undefined;
  /** The normalised name of the object that has the added field. */
  readonly parent?: string | undefined;
  /** Keywords that replace those of its schema. */
  schema: Fields;
  presence?: 'required' | 'forbidden';
  /** Whether its value must differ from that of another field, or from those of earlier requests. */
  differsFrom?: 'field' | 'requests';
  /** Keywords from a message that named no field, which are being tried on this one. */
  guess?: Fields | undefined;
  /** The guesses that were tried on this field, as JSON. */
  guessed?: readonly string[];
  /** The number of rejections that gave no usable reason. Each one selects another way to generate the value. */
  rejections: number;
}

type Repairs = Map<string, Repair>;

/** The session or the transport sets these headers, and a made-up value would not do. */
const RESERVED_HEADER = /^(content|transfer|accept|user|if)-|token|auth|api-key|signature|secret|[cx]srf/i;
const PLACE = /^(body|params|query|querystring|headers)$/i;
/** Fields that are tried first for an anonymous complaint, by its format or keyword. */
const LIKELY: readonly (readonly [keywords: RegExp, names: RegExp])[] = [
  [/uri/, /target|dest|source|src|address|origin|endpoint|location|site|feed|long|original/],
  [/email/, /^(to|from|cc)$|recipient|sender|contact|address|login|user/],
  [/date/, /start|end|from|to$|when|day|due|since/],
  [/uuid/, /ids?$/],
  [/maxLength/, /code|type|status|state|unit|symbol/],
];

const namesOf = (path: string): string[] => path.match(/[a-z_][\w-]*/gi) ?? [];
const lastName = (path: string): string => namesOf(path).at(-1) ?? '';

/** Drops the keywords for which a parser found no value. */
const keywordsOf = ({ schema = {} }: Complaint): Fields =>
  Object.fromEntries(
    Object.entries(schema).filter(([name, value]) =>
      name === 'enum' ? asList(value).length > 0 : value !== undefined,
    ),
  );

const isSpecific = (complaint: Complaint): boolean =>
  complaint.problem === 'missing' || Object.keys(keywordsOf(complaint)).length > 0;

function mentionedIn(text: string, known: RequestFields): string | undefined {
  const words = snakeCase(text).split('_');
  const phrases = words.flatMap((_, at) => [3, 2, 1].map((count) => words.slice(at, at + count).join('')));
  return phrases.find((phrase) => known.has(phrase));
}

/** Finds the last of several fields that a sentence such as "The currencies must differ" is about. */
function lastOfPair(text: string, known: RequestFields): string | undefined {
  const stems = snakeCase(text).split('_').map(stem);
  return stems
    .map((word) => [...known.details].filter(([, { name }]) => snakeCase(name).split('_').map(stem).includes(word)))
    .find((fields) => fields.length > 1)
    ?.at(-1)?.[0];
}

function holderOf(value: string, known: RequestFields): string | undefined {
  const holders = [...known.details.values()].filter((field) => [field.value].flat().map(String).includes(value));
  // A small number is in many fields, but only a made-up id would have the wrong type.
  return (/^\d+$/.test(value) ? holders.find(({ name }) => referredKind(name) !== undefined) : holders[0])?.name;
}

/** Returns the path of the field that a complaint is about, which the request may lack. */
function locate(complaint: Complaint, known: RequestFields): string | undefined {
  const { text = '', value, problem, isAnonymous } = complaint;
  const paths = complaint.paths.filter((path) => lastName(path) !== '');
  const path =
    paths.find((one) => known.has(normalise(lastName(one)))) ??
    (isSpecific(complaint) && !isAnonymous ? paths[0] : undefined) ??
    (value === undefined ? undefined : holderOf(value, known)) ??
    mentionedIn(text, known) ??
    (problem === 'same' ? lastOfPair(text, known) : undefined);
  return path === undefined || (PLACE.test(lastName(path)) && !known.has(normalise(lastName(path)))) ? undefined : path;
}

/** Returns the fields that an anonymous complaint may be about, the most likely first. */
function suspectsOf(complaint: Complaint, known: RequestFields): string[] {
  const keywords = keywordsOf(complaint);
  const guess = JSON.stringify(keywords);
  const likely = LIKELY.find(([pattern]) => pattern.test(guess))?.[1];
  const limit = asNumber(keywords.maxLength) ?? -1;
  const isSuspect = ({ name, isFree }: FieldDetails): boolean =>
    isFree || (keywords.format === 'uuid' && referredKind(name) !== undefined);
  const suspects = [...known.details]
    .filter(([, one]) => isSuspect(one) && (String(one.value).length > limit || JSON.stringify(one.guess) === guess))
    .map(([key]) => key);
  return [...suspects.filter((key) => likely?.test(key)), ...suspects.filter((key) => !likely?.test(key))];
}

function repairOf(path: string, complaint: Complaint, known: RequestFields, repairs: Repairs): Repair {
  const [name = '', outer = ''] = namesOf(path).toReversed();
  const key = normalise(name);
  if (!repairs.has(key)) {
    const added = !known.has(key);
    const spelling = name === name.toUpperCase() ? name.toLowerCase() : name[0]!.toLowerCase() + name.slice(1);
    const isInside =
      added && known.get(normalise(outer)) === true && !(PLACE.test(outer) && namesOf(path).length === 2);
    const place = added && complaint.in === 'query' ? 'query' : undefined;
    const parent = isInside ? normalise(outer) : undefined;
    repairs.set(key, { name: spelling, added, in: place, parent, schema: {}, rejections: 0 });
  }
  return repairs.get(key)!;
}

/**
 * Tries the keywords of an anonymous complaint on each suspect in turn, and then on all of them together. Returns
 * false once that has failed too.
 */
function guessField(complaint: Complaint, known: RequestFields, repairs: Repairs): boolean {
  const keywords = keywordsOf(complaint);
  const guess = JSON.stringify(keywords);
  const keys = suspectsOf(complaint, known);
  const suspects = keys.map((key) => repairOf(key, complaint, known, repairs));
  const current = suspects.filter((repair) => JSON.stringify(repair.guess) === guess);
  // Another user's request may have been sent before the current guess was made.
  const wasSent = (repair: Repair): boolean => known.details.get(normalise(repair.name))?.guess === repair.guess;
  if (!current.every(wasSent)) return true;
  for (const repair of current) repair.guess = undefined;
  const untried = suspects.find((repair) => !repair.guessed?.includes(guess));
  const next = untried ? [untried] : current.length > 0 && current.length < suspects.length ? suspects : [];
  for (const repair of next) {
    repair.guess = keywords;
    repair.guessed = [...(repair.guessed ?? []), guess];
  }
  return next.length > 0;
}

/** Adds a header that the document lacks, under a key that keeps it apart from a field of the same name. */
function addHeader(name: string, repairs: Repairs): boolean {
  if (repairs.has(name) || RESERVED_HEADER.test(name)) return false;
  repairs.set(name, { name, added: true, in: 'header', schema: { type: 'string', format: 'uuid' }, rejections: 0 });
  return true;
}

function apply(complaint: Complaint, path: string, repair: Repair, wasSent: boolean): void {
  const keywords = keywordsOf(complaint);
  if (complaint.problem === 'same') repair.differsFrom ??= 'field';
  if (complaint.problem === 'duplicate') repair.differsFrom = 'requests';
  if (complaint.problem === 'forbidden') repair.presence = 'forbidden';
  else if (!wasSent && (isSpecific(complaint) || repair.rejections === 0)) repair.presence ??= 'required';
  const isItem = /[./[]\d+\]?$/.test(path);
  const learned = isItem ? { type: 'array', items: { ...asFields(repair.schema.items), ...keywords } } : keywords;
  repair.schema = { ...repair.schema, ...learned, ...(wasSent && complaint.ifSent) };
}

/** Updates `repairs` from an error response, and returns whether it learned something specific. */
export function learnRepairs(body: unknown, known: RequestFields, repairs: Repairs): boolean {
  const state = ({ schema, presence }: Repair): string => JSON.stringify([schema, presence]);
  const before = new Map<Repair, string>();
  const guesses = new Map<string, boolean>();
  let isNew = false;
  for (const complaint of readErrors(body)) {
    const header = complaint.in === 'header' ? lastName(complaint.paths[0] ?? '').toLowerCase() : undefined;
    if (header !== undefined && complaint.problem === 'missing' && !known.has(header) && addHeader(header, repairs)) {
      isNew = true;
      continue;
    }
    let path = locate(complaint, known);
    if (path === undefined && complaint.isAnonymous) {
      // A response may repeat its message, which must not skip a suspect.
      const guess = JSON.stringify(complaint.schema);
      if (!guesses.has(guess)) guesses.set(guess, guessField(complaint, known, repairs));
      // If no field of the request is to blame, the document lacks the field.
      if (!guesses.get(guess) && complaint.schema?.format !== 'uuid') path = complaint.paths[0];
    }
    if (path === undefined) continue;
    const key = normalise(lastName(path));
    if (header !== undefined && (!known.has(key) || repairs.has(header))) continue;
    const repair = repairOf(path, complaint, known, repairs);
    if (!before.has(repair)) before.set(repair, state(repair));
    // A server also reports a missing file if it has dropped the declared one for its type.
    const isDropped = complaint.schema?.type === 'file' && known.has(key);
    apply(isDropped ? { ...complaint, schema: {} } : complaint, path, repair, known.get(key) === true);
  }
  const unexplained = [...before].filter(([repair, old]) => state(repair) === old);
  for (const [repair] of unexplained) repair.rejections++;
  return isNew || [...guesses.values()].includes(true) || unexplained.length < before.size;
}

/** Returns the names of the fields that an error response is about. If it names none, they are the suspects. */
export function rejectedFields(body: unknown, known: RequestFields): string[] {
  const names = readErrors(body).flatMap((complaint) => {
    const path = locate(complaint, known);
    if (path !== undefined) return [lastName(path)];
    return complaint.isAnonymous ? suspectsOf(complaint, known) : [];
  });
  return [...new Set(names.map((name) => known.details.get(normalise(name))?.name ?? name))];
}
