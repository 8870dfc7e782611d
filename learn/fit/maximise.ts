/** Finds the best value of one parameter. */

interface Scored {
  readonly score: number;
}

const GOLDEN = 0.618;

export const better = <T extends Scored>(a: T, b: T): T => (b.score > a.score ? b : a);

/** Golden-section search. Ties go to the higher value. */
export function maximise<T extends Scored>(scoreAt: (x: number) => T, from: number, to: number, steps: number): T {
  let low = from;
  let high = to;
  let left = scoreAt(high - GOLDEN * (high - low));
  let right = scoreAt(low + GOLDEN * (high - low));
  for (let step = 0; step < steps; step++) {
    if (left.score > right.score + 0.01) {
      high = low + GOLDEN * (high - low);
      [left, right] = [scoreAt(high - GOLDEN * (high - low)), left];
    } else {
      low = high - GOLDEN * (high - low);
      left = right;
      right = scoreAt(low + GOLDEN * (high - low));
    }
  }
  return better(left, right);
}
