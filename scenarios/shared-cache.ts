/** A shared cache does not know that a page is specific to one user. */
import { count, holds, s, violates } from '../sim/index.ts';
import type { HttpHeaders } from '../models/index.ts';
import { accountChecks, accountPages, OWN_ACCOUNT } from './worlds/account-pages.ts';
import { RECOVERABLE_FAULTS, EXCEPT_BANDWIDTH, healingNemesis } from './worlds/tolerated-faults.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['CDN', 'HTTP caching', 'Vary', 'Cache-Control', 'cache key', 'data leak'],
  seed: 'shared-account',
  params: { rate: count(60, { min: 1, max: 1_000, doc: 'requests per second' }) },
  duration: s(10),
  recovery: s(4),
  build: ({ world, params, duration }, own: { headers: HttpHeaders }) =>
    accountPages({ world, duration, rate: params.rate, ...own }),
  checks: accountChecks,
  nemesis: healingNemesis({
    roles: { database: RECOVERABLE_FAULTS, origin: RECOVERABLE_FAULTS, edge: RECOVERABLE_FAULTS },
    families: EXCEPT_BANDWIDTH,
    quietAfter: s(5),
  }),
});

export default linkFixes([
  design({
    name: 'shared-cache-data-leak',
    title: 'Private page in a shared cache',
    question: "Can users see each other's accounts when the account page is cacheable and does not vary by cookie?",
    explanation:
      "The account page is cacheable for a minute and has no `Vary: Cookie` header. The CDN stores it under its URL alone, and serves one user's account to the next.",
    fixedBy: ['shared-cache-vary', 'shared-cache-private'],
    with: { headers: { 'cache-control': 'max-age=60' } },
    expect: violates(OWN_ACCOUNT),
  }),
  design({
    name: 'shared-cache-vary',
    title: 'Account page with Vary: Cookie',
    question: 'Does each user see only their own account when responses vary by cookie?',
    explanation:
      '`Vary: Cookie` makes the cookie part of the cache key. The CDN stores a separate copy for each user, and serves it only to that user.',
    with: { headers: { 'cache-control': 'max-age=60', vary: 'cookie' } },
    expect: holds(),
  }),
  design({
    name: 'shared-cache-private',
    title: 'Account page with Cache-Control: private',
    question: 'Does each user see only their own account when shared caches may not store the page?',
    explanation:
      "`Cache-Control: private` forbids shared caches to store the page. Every request for it goes to the origin, which responds with that user's own account.",
    with: { headers: { 'cache-control': 'private, max-age=60' } },
    expect: holds(),
  }),
]);
