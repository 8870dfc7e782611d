export enum Unit {
  Gram = 'g',
}

export const enum Limit {
  Start = 100,
}

export interface Order {
  amount: number;
}
