/**
 * Deterministic maths functions, with bit-identical results on every JavaScript engine.
 *
 * ECMAScript leaves `Math.log`, `exp`, `pow`, `**`, `sin` and `cos` "implementation-approximated", and they do differ
 * between engines and engine versions. A difference in the last bit can shift an event by a microsecond, reorder events
 * and change the whole run. These functions use only operations that IEEE 754 specifies exactly (+ − × ÷ √, and reading
 * the bits of a double), so all code that affects a result must use them. `ln`, `pow` and `cos` are ports of FreeBSD's
 * msun (fdlibm). They are accurate to 1 ulp and two to three times slower than the built-in ones. `exp`, which every
 * log-normal latency needs, has its own table-driven implementation.
 */
import stdlibCos from '@stdlib/math-base-special-cos';
import stdlibExp from '@stdlib/math-base-special-exp';
import stdlibLn from '@stdlib/math-base-special-ln';
import stdlibPow from '@stdlib/math-base-special-pow';

/** π as a double. */
export const PI = 3.141592653589793;
/** ln 2 as a double. */
export const LN2 = 0.6931471805599453;

const HALF_PI = 1.5707963267948966;
/** The rounding error of HALF_PI: π/2 − HALF_PI. */
const HALF_PI_REST = 6.123233995736766e-17;

/** Returns the natural logarithm: −Infinity for 0, and NaN for a negative number. */
export const ln: (x: number) => number = stdlibLn;

/** Tables of 2^(j/64), and of 2^k for every exponent k from −1023. */
const FRACTIONS = Float64Array.from({ length: 64 }, (_, j) => stdlibPow(2, j / 64));
const POWERS = new Float64Array(2047);
for (let i = 0, power = stdlibPow(2, -1023); i < POWERS.length; i++, power *= 2) POWERS[i] = power;
/**
 * (ln 2) / 64, split into a high and a low part. The high part has few enough bits that its product with an integer is
 * exact.
 */
const STEP_HIGH = 0.6931471803691238 / 64;
const STEP_LOW = 1.9082149292705877e-10 / 64;

/**
 * Returns e to the power x, accurate to 2 ulp. With x = n·(ln 2)/64 + r and |r| < 0.0055, the result is 2^(n/64) from
 * the tables times a short series in r (P. T. P. Tang, "Table-driven implementation of the exponential function",
 * 1989).
 */
export function exp(x: number): number {
  if (!(x > -700 && x < 700)) return stdlibExp(x);
  const n = Math.floor(x * (64 / LN2) + 0.5);
  const r = x - n * STEP_HIGH - n * STEP_LOW;
  const growth = r + r * r * (1 / 2 + r * (1 / 6 + r * (1 / 24 + r * (1 / 120))));
  const fraction = FRACTIONS[n & 63] as number;
  return (fraction + fraction * growth) * (POWERS[(n >> 6) + 1023] as number);
}

/** Returns x to the power y. Use it instead of `**` and `Math.pow`. */
export const pow: (x: number, y: number) => number = stdlibPow;

/** Returns the cosine of x, in radians. */
export const cos: (x: number) => number = stdlibCos;

/** Returns the square root. This is the built-in function, because IEEE 754 requires correct rounding. */
export const sqrt: (x: number) => number = Math.sqrt;

/** Returns the sine of x, in radians. The absolute error is below 2⁻⁵¹ + |x|·2⁻⁵³. */
export function sin(x: number): number {
  if (Math.abs(x) < 2 ** -9) {
    const square = x * x; // Four terms of the Taylor series: the relative error is below 2⁻⁸⁰.
    return x - x * square * (1 / 6 - square * (1 / 120 - square / 5040));
  }
  return cos(x - HALF_PI - HALF_PI_REST);
}

/** Returns the base-2 logarithm. It is exact for powers of two, and otherwise accurate to 2 ulp. */
export function log2(x: number): number {
  const approximate = ln(x) / LN2;
  const whole = Math.round(approximate);
  return Math.abs(approximate - whole) < 1e-12 && pow(2, whole) === x ? whole : approximate;
}
