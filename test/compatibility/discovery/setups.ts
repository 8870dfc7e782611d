/** The machines of discovery.compatibility.ts. */
import { httpLoad } from '../../../entries/programs.ts';

const load = (port) => httpLoad({ url: `http://api:${port}`, openapi: true, explore: true });
const setup =
  (main, ...args) =>
  () => ({ programs: { api: { main, args }, users: load(3000) } });

export const express4 = setup('express.cjs', 'express4');
export const express5 = setup('express.cjs', 'express');
export const fastify = setup('fastify.js');
export const koa = setup('koa.js');
export const hono = setup('hono.js');
export const nest = setup('nest/main.ts');
export const validators = () => ({
  programs: { api: { main: 'validators.js' }, users: load(3000), others: load(3001) },
});
