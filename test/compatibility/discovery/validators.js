// Each route has the same rules in another validator. No response names a field, and no guess would pass.
import { createRequire } from 'node:module';
import express from 'express';
import { body, validationResult } from 'express-validator';
import fastify from 'fastify';
import Joi from 'joi';
import multer from 'multer';
import * as yup from 'yup';
import * as zod4 from 'zod';
import * as zod3 from 'zod/v3';

const require = createRequire(import.meta.url);
const TAG = /^[A-Z]{2}-\d{3}$/;
const app = express().use(express.json());
const route = (name, isValid, ...before) =>
  app.post(`/${name}`, ...before, async (req, res) => res.sendStatus((await isValid(req)) ? 201 : 400));

for (const [name, z] of Object.entries({ zod3, zod4, 'zod3-cjs': require('zod/v3'), 'zod4-cjs': require('zod') })) {
  const part = z.object({ grams: z.number().int().gt(70).max(80) });
  const create = () => z.object({ tag: z.string().regex(TAG), tier: z.enum(['gold']), parts: z.array(part).min(3) });
  const schema = create().strict().refine(Boolean);
  const whole = z.object({ body: schema });
  route(name, (req) => schema.safeParse(req.body).success);
  route(`${name}-whole`, (req) => whole.safeParse({ body: req.body, query: req.query }).success);
  route(`${name}-copy`, async (req) => (await schema.safeParseAsync({ ...req.body })).success);
  route(`${name}-inline`, (req) => create().safeParse(req.body).success);
}

const ofJoi = Joi.object({
  tag: Joi.string().pattern(TAG).required(),
  tier: Joi.valid('gold').required(),
  parts: Joi.array()
    .items({ grams: Joi.number().greater(70).max(80).required() })
    .min(3)
    .required(),
});
route('joi', (req) => !ofJoi.validate(req.body, { abortEarly: false }).error);

const ofYup = yup.object({
  tag: yup.string().matches(TAG).required(),
  tier: yup.string().oneOf(['gold']).required(),
  parts: yup
    .array(yup.object({ grams: yup.number().moreThan(70).max(80).required() }))
    .min(3)
    .required(),
});
route('yup', (req) => ofYup.isValid(req.body));
route('yup-envelope', ({ body: { parcel = {} } }) => ofYup.isValid(parcel));
route('yup-copy', (req) => req.body.note !== null && ofYup.isValid({ ...req.body }));

route(
  'express-validator',
  (req) => validationResult(req).isEmpty(),
  body('tag').matches(TAG),
  body('tier').isIn(['gold']),
  body('parts').isArray({ min: 3 }),
  body('parts.*.grams').isInt({ min: 71, max: 80 }),
);
route('multer', (req) => req.file && req.body.caption, multer().single('scan'));
const ofPath = zod4.object({ side: zod4.enum(['port']) });
route('zod-path/:side', (req) => ofPath.safeParse(req.params).success);
// This message suggests a type that contradicts the schema.
app.post('/joi-message', (req, res) =>
  res.status(ofJoi.validate(req.body).error ? 400 : 201).json({ message: 'parts.0 must be a non-empty object' }),
);
app.listen(3000);

const object = (properties) => ({ type: 'object', properties, required: Object.keys(properties) });
const parts = { type: 'array', minItems: 3, items: { $ref: 'part#' } };
const schema = { body: object({ tag: { type: 'string', pattern: TAG.source }, tier: { enum: ['gold'] }, parts }) };
await fastify()
  .addSchema({ $id: 'part', ...object({ grams: { type: 'integer', minimum: 71, maximum: 80 } }) })
  .setErrorHandler((_error, _request, reply) => reply.code(400).send())
  .post('/ajv', { schema }, async () => ({}))
  .post('/ajv-path/:way', { schema: { params: object({ way: { enum: ['up', 'down'] } }) } }, async () => ({}))
  .listen({ port: 3001, host: '0.0.0.0' });
