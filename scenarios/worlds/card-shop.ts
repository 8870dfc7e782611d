/** A shop that takes cards, the provider of the payments, and customers who order. What differs is what the shop makes of silence. */
import { always, crash, eachHasOne, loss, ms, s, sometimes } from '../../sim/index.ts';
import type { Check, Fault, Micros, NodeRef, RunView, WorldBuilder } from '../../sim/index.ts';
import {
  requestMix,
  cardMerchant,
  cardProvider,
  client,
  openLoop,
  sumOfBalances,
  type CardMerchantOptions,
  type CardMerchantProtocol,
  type CardMerchantState,
  type CardProviderState,
} from '../../models/index.ts';
import { ALL_THAT_HEALS, COMES_BACK, OVER_CONNECTIONS, STAYS_UP } from './claims.ts';

export interface CardShop {
  readonly merchant: NodeRef<CardMerchantProtocol>;
  readonly provider: NodeRef;
}

export interface CardShopOptions extends Pick<
  CardMerchantOptions,
  'onSilence' | 'files' | 'capturesAfter' | 'soldWhen'
> {
  readonly world: WorldBuilder;
  readonly duration: Micros;
  /** Orders a second. */
  readonly rate: number;
  /** How long an authorisation holds. Default 7 days. */
  readonly holdFor?: Micros;
}

/** Orders end so long before the run that every payment can be settled. */
const LAST_ORDER = s(5);

export function cardShop({ world, duration, rate, holdFor = s(7 * 86_400), ...own }: CardShopOptions): CardShop {
  const merchant = world.ref<CardMerchantProtocol>('shop');
  const provider = world.node('provider', {
    actor: cardProvider({ merchant, holdFor, settleEvery: s(1), declines: 0.02 }),
  });
  world.node(merchant, { actor: cardMerchant({ provider, returns: 0.05, ...own }) });
  const workload = openLoop({ rate, until: duration - LAST_ORDER });
  world.node('customers', {
    actor: client({ ...requestMix({ does: true }), target: merchant, workload, deadline: s(1) }),
  });
  return { merchant, provider };
}

/** Answers of the provider are lost, and so are confirmations of settlement files; then the shop restarts with payments under way. */
export const answersAreLost = ({ merchant, provider }: CardShop): Fault[] => [
  loss({ from: provider, to: merchant, at: s(2), for: s(3), probability: 0.2 }),
  loss({ from: merchant, to: provider, at: s(2), for: s(3), probability: 0.5 }),
  crash({ node: merchant, at: s(4), for: ms(200) }),
];

export const SETTLED = 'settlement and ledger agree';
export const ONE_SALE = 'the provider has charged exactly what the shop has sold';

const shopOf = (view: RunView, { merchant }: CardShop): CardMerchantState | undefined => view.state(merchant);
const providerOf = (view: RunView, { provider }: CardShop): CardProviderState | undefined => view.state(provider);

export const cardShopChecks = (built: CardShop): readonly Check[] => [
  always(
    'the ledger balances',
    (view) => sumOfBalances(shopOf(view, built)?.ledger ?? { balances: new Map(), entries: new Set() }) === 0,
    {
      roles: ['merchant'],
    },
  ),
  always(
    'nothing is captured beyond what was authorised, nor refunded beyond what was captured',
    (view) => {
      for (const { authorised, captured, refunded } of providerOf(view, built)?.payments.values() ?? [])
        if (captured > authorised || refunded > captured) return false;
      return true;
    },
    { roles: ['provider'] },
  ),
  // An order that is paid twice has two charges; one that the shop has turned away has none.
  eachHasOne({
    name: ONE_SALE,
    cause: 'order',
    effect: 'charge',
    causes: (view) => [...(shopOf(view, built)?.over ?? [])].flatMap(([order, paid]) => (paid ? [order] : [])),
    effects: (view) =>
      [...(providerOf(view, built)?.payments ?? [])].flatMap(([payment, { captured }]) =>
        captured > 0 ? [payment.replace(/#.*/, '')] : [],
      ),
  }),
  {
    name: SETTLED,
    kind: 'history',
    promise: 'when everything is settled, nobody owes the shop anything, nor the shop anybody',
    begin: (view) => ({
      finish() {
        const common = { check: SETTLED, kind: 'history' } as const;
        const [shop, provider] = [shopOf(view, built), providerOf(view, built)];
        if (shop === undefined || provider === undefined)
          return { ...common, status: 'undecided', message: 'one of the two is down at the end' };
        if (provider.lines.length + provider.files.length > 0)
          return { ...common, status: 'undecided', message: 'payments of the last orders are not settled yet' };
        const owed = shop.ledger.balances.get('receivable') ?? 0;
        const message = `${provider.closed} settlement files have come, and ${owed} is still receivable`;
        if (owed === 0) return { ...common, status: 'held', message };
        return { ...common, status: 'violated', message, witness: { sentence: message, at: view.end, operations: [] } };
      },
    }),
  },
  sometimes('an order is paid', ({ operations }) => operations.some(({ outcome }) => outcome === 'ok'), {
    roles: ['client'],
  }),
];

/** Provider and shop stand alone, and what is on their disks is all that there is. */
export const cardShopNemesis = {
  profiles: ALL_THAT_HEALS,
  limits: { roles: { provider: COMES_BACK, merchant: COMES_BACK, client: STAYS_UP }, families: OVER_CONNECTIONS },
} as const;
