/** Validates request sequences and experiments in stored files. No public module exports it, so users need no types of valibot. */
import * as v from 'valibot';
import { recordOf } from '../base/record-schema.ts';

const text = v.pipe(v.string(), v.minLength(1));
const wholeNumber = v.pipe(v.number(), v.integer(), v.minValue(0));

export const sequencesSchema = v.array(
  v.strictObject({
    load: text,
    route: text,
    steps: v.array(recordOf(v.unknown())),
    from: wholeNumber,
    until: wholeNumber,
    discovered: v.optional(recordOf(v.unknown())),
  }),
);

export const experimentSchema = v.strictObject({
  stage: v.picklist(['survey', 'batch', 'proof', 'reference']),
  plan: recordOf(v.unknown()),
});
