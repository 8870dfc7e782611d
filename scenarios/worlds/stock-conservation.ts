/** Checks that the warehouse's items are conserved: none vanishes and none appears. */
import { always, type Check, type NodeRef } from '../../sim/index.ts';
import type { WarehouseState } from '../../models/index.ts';

export const stockIsConserved = (stock: NodeRef, pieces: number): Check =>
  always(
    'free, reserved and sold items add up to the initial stock',
    (view) => {
      const state = view.state<WarehouseState>(stock);
      return state === undefined || state.free + state.reserved.size + state.sold.size === pieces;
    },
    { roles: ['warehouse'] },
  );
