/**
 * A shop that accepts cards, its payment provider, and customers who place orders. Variants differ in how the shop
 * handles a timeout.
 */
import { undecided } from '../../sim/base/diagnostics/undecided.ts';
import { always, crash, eachHasOne, loss, ms, s } from '../../sim/index.ts';
import type { Check, Fault, Micros, NodeRef, RunView } from '../../sim/index.ts';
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
import { endCheck, held, violated } from '../../models/base/end-check.ts';
import { RECOVERABLE_FAULTS, EXCEPT_BANDWIDTH, CLIENT_FAULTS, healingNemesis } from './tolerated-faults.ts';
import { someOperation } from './stateful-checks.ts';
import type { BuildContext } from './variants.ts';

export interface CardShop {
  readonly merchant: NodeRef<CardMerchantProtocol>;
  readonly provider: NodeRef;
}

export interface CardShopOptions
  extends Pick<CardMerchantOptions, 'onTimeout' | 'files' | 'capturesAfter' | 'soldWhen'>, BuildContext {
  /** The number of orders per second. */
  readonly rate: number;
  /**
   * How long an authorisation stays valid.
   * @defaultValue 7 days.
   */
  readonly holdFor?: Micros;
}

/** Orders stop this long before the end of the run, so that every payment can be settled. */
const LAST_ORDER = s(5);

export function cardShop({ world, duration, rate, holdFor = s(7 * 86_400), ...own }: CardShopOptions): CardShop {
  const merchant = world.ref<CardMerchantProtocol>('shop');
  const provider = world.node('provider', {
    actor: cardProvider({ merchant, holdFor, settleEvery: s(1), declines: 0.02 }),
  });
  world.node(merchant, { actor: cardMerchant({ provider, returns: 0.05, ...own }) });
  const workload = openLoop({ rate, until: duration - LAST_ORDER });
  world.node('customers', {
    actor: client({ ...requestMix({ sideEffects: true }), target: merchant, workload, timeout: s(1) }),
  });
  return { merchant, provider };
}

/**
 * Drops some of the provider's responses and some confirmations of settlement files, then restarts the shop with
 * payments in progress.
 */
export const lostResponses = ({ merchant, provider }: CardShop): Fault[] => [
  loss({ from: provider, to: merchant, at: s(2), for: s(3), probability: 0.2 }),
  loss({ from: merchant, to: provider, at: s(2), for: s(3), probability: 0.5 }),
  crash({ node: merchant, at: s(4), for: ms(200) }),
];

export const SETTLED = 'settlement and ledger agree';
export const ONE_SALE = 'each sale has exactly one charge';

const shopOf = (view: RunView, { merchant }: CardShop): CardMerchantState | undefined => view.state(merchant);
const providerOf = (view: RunView, { provider }: CardShop): CardProviderState | undefined => view.state(provider);

export const cardShopChecks = (built: CardShop): readonly Check[] => [
  always(
    'the ledger balances',
    (view) => {
      const ledger = shopOf(view, built)?.ledger;
      const sum = ledger === undefined ? 0 : sumOfBalances(ledger);
      return sum === 0 || `the balances add up to ${sum}`;
    },
    { roles: ['merchant'] },
  ),
  always(
    'captures never exceed authorisations, and refunds never exceed captures',
    (view) => {
      for (const { authorised, captured, refunded } of providerOf(view, built)?.payments.values() ?? [])
        if (captured > authorised || refunded > captured)
          return `of a payment, ${authorised} is authorised, ${captured} captured and ${refunded} refunded`;
      return true;
    },
    { roles: ['provider'] },
  ),
  // An order that was paid twice has two charges. An order that the shop rejected must have none.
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
  endCheck({
    name: SETTLED,
    kind: 'history',
    promise: "after settlement, the shop's receivable balance is zero",
    evaluate(view) {
      const shop = shopOf(view, built);
      const provider = providerOf(view, built);
      if (shop === undefined || provider === undefined)
        return undecided('state-unreadable', 'the shop or the provider is down at the end');
      if (provider.lines.length + provider.files.length > 0)
        return undecided('work-pending', 'payments of the last orders are not settled yet');
      const owed = shop.ledger.balances.get('receivable') ?? 0;
      const message = `${provider.closed} settlement files were received, and ${owed} is still receivable`;
      if (owed === 0) return held(message);
      return violated(message, { at: view.end, operations: [] });
    },
  }),
  someOperation('an order is paid', ({ outcome }) => outcome === 'ok', {
    roles: ['client'],
  }),
];

/** Neither the provider nor the shop is replicated, so each must restart with its disk. */
export const cardShopNemesis = healingNemesis({
  roles: { provider: RECOVERABLE_FAULTS, merchant: RECOVERABLE_FAULTS, client: CLIENT_FAULTS },
  families: EXCEPT_BANDWIDTH,
});
