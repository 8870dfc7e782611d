/** Finds the complaints in an error response. Applications wrap a library's errors freely, so every part is offered. */
import { isRecord } from '../../../../sim/base/objects.ts';
import { asList, type Fields } from '../json/fields.ts';
import { ajv } from './ajv.ts';
import { classValidator } from './class-validator.ts';
import { applyRules, joinPath, type Complaint, type ErrorFormat } from './complaint.ts';
import { expressValidator } from './express-validator.ts';
import { goValidator } from './go-validator.ts';
import { joi } from './joi.ts';
import { mongoose } from './mongoose.ts';
import { postgres } from './postgres.ts';
import { prisma } from './prisma.ts';
import { problemDetails } from './problem-details.ts';
import { readProse } from './prose.ts';
import { sails } from './sails.ts';
import { sequelize } from './sequelize.ts';
import { yup } from './yup.ts';
import { zod } from './zod.ts';
import { parseJson } from '../../../../sim/base/values/json-text.ts';

/** The first format that recognises a part reads it. */
const FORMATS: readonly ErrorFormat[] = [
  zod,
  joi,
  ajv,
  classValidator,
  expressValidator,
  yup,
  sails,
  mongoose,
  sequelize,
  postgres,
  prisma,
  goValidator,
  problemDetails,
];
const SENTENCE_RULES = FORMATS.flatMap((format) => format.sentences ?? []);

const MAX_DEPTH = 12;
const MAX_TEXT = 2000;
const MAX_COMPLAINTS = 200;
const WRAPPER =
  /^(_?errors?|messages?|msg|details?|issues|data|constraints|description|reason|response|formErrors|\w+Message)$/i;
const METADATA = /^(stack|target|value|input|timestamp|path|url|method|requestId|errorName|context)$/;
const SENTENCE_END =
  /,?\n|; |[,.] (?=\S+ (?:must|should|is) |"\S+" (?:length|with value|contains|does|missing) |Path `)|(?<=\.),(?=Path `)/;

function readSentence(sentence: string, path: string): Complaint[] {
  const complaints = applyRules(SENTENCE_RULES, sentence);
  if (complaints === undefined) return readProse(sentence, path);
  // A message may use a label instead of the field's name.
  return complaints.map((one) => (one.schema ? { ...one, paths: [...one.paths, path] } : one));
}

function readString(whole: string, path: string, depth: number): Complaint[] {
  // The message of a ZodError is its issues as JSON.
  const embedded = /^\s*[[{]/.test(whole) ? parseJson(whole) : undefined;
  if (embedded !== undefined) return readNode(embedded, path, depth + 1);
  // A database's reason follows the query, which may be long.
  const ends = whole.length > 2 * MAX_TEXT ? `${whole.slice(0, MAX_TEXT)}\n${whole.slice(-MAX_TEXT)}` : whole;
  for (const format of FORMATS) {
    const complaints = format.readText?.(ends);
    if (complaints !== undefined) return complaints;
  }
  return whole
    .slice(0, MAX_TEXT)
    .split(SENTENCE_END)
    .flatMap((sentence) => readSentence(sentence, path));
}

/** Reads an object of no known format. It either names its field in a property, or has fields as its keys. */
function readPlainObject(node: Fields, path: string, depth: number): Complaint[] {
  const place = node.property ?? node.field ?? node.param ?? node.instancePath ?? node.loc ?? node.path;
  // Near the top, `path` is the request's URL.
  const isUrl = depth < 2 && joinPath(place).startsWith('/');
  const named = isUrl || !/[a-z_]/i.test(joinPath(place)) ? '' : joinPath(place);
  return Object.entries(node).flatMap(([key, value]) => {
    if (value === place || (METADATA.test(key) && (named !== '' || depth < 2) && !Array.isArray(value))) return [];
    const isWrapper = WRAPPER.test(key) || (depth === 0 && typeof value === 'string');
    const isRule = /^(is|min|max)[A-Z]|^(min|max|matches|whitelistValidation)$/.test(key) && path !== '';
    return readNode(value, named || (isWrapper || isRule ? path : key), depth + 1);
  });
}

function readNode(node: unknown, path: string, depth: number): Complaint[] {
  if (depth > MAX_DEPTH) return [];
  if (typeof node === 'string') return readString(node, path, depth);
  if (!isRecord(node))
    return asList(node)
      .slice(0, MAX_COMPLAINTS)
      .flatMap((item) => readNode(item, path, depth + 1));
  for (const format of FORMATS) {
    const complaints = format.readObject?.(node, (part, inner = '') => readNode(part, inner, depth + 1));
    if (complaints !== undefined) return complaints;
  }
  return readPlainObject(node, path, depth);
}

export const readErrors = (body: unknown): Complaint[] => readNode(body, '', 0).slice(0, MAX_COMPLAINTS);
