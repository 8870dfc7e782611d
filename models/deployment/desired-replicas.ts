/** The epsilon keeps a ratio of 1.1 within the tolerance despite rounding. */
export const isWithinTolerance = (ratio: number, tolerance = 0.1): boolean => Math.abs(ratio - 1) <= tolerance + 1e-9;

/**
 * Returns the desired replica count by the formula of Kubernetes' Horizontal Pod Autoscaler: ⌈current · value /
 * target⌉. The count stays unchanged while value / target is within `tolerance` of 1. Kubernetes uses a tolerance of
 * 0.1.
 */
export function desiredReplicas(current: number, value: number, target: number, tolerance = 0.1): number {
  if (isWithinTolerance(value / target, tolerance)) return current;
  return Math.max(0, Math.ceil((current * value) / target - 1e-9));
}
