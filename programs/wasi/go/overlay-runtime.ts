/**
 * Go source that preempts goroutines. Go has no monitor thread on WebAssembly, so a goroutine that polls would starve
 * the others. Here each operation that can observe another goroutine or the time uses up a part of a time slice.
 */

/**
 * The part of a slice that each operation uses. Each preemption calls the host, whose pacer turns calls into virtual
 * time. Atomic operations cost least, because computations that do not poll have many.
 */
export const COST = { atomic: 1, channel: 4, hostCall: 64 } as const;

/** Added to runtime/lock_wasip1.go. */
export const PREEMPTION = `
const (
	timeSlice = 2048
	// A program that becomes idle often enough is never preempted.
	sliceAfterIdle = 64 * timeSlice
	roundsPerPoll  = 251
)

var (
	schedulerRounds uint32
	sliceLeft       int64 = sliceAfterIdle
)

//go:wasmimport orrery may_preempt
func mayPreempt() uint32

//go:linkname preemptionPoint
func preemptionPoint(cost int64) {
	if sliceLeft -= cost; sliceLeft > 0 {
		return
	}
	if gp := getg(); gp != gp.m.curg || !canPreemptM(gp.m) {
		return
	}
	if mayPreempt() == 0 {
		sliceLeft = 1 << 62
		return
	}
	schedulerRounds = roundsPerPoll - 1
	Gosched()
}
`;

/** Go polls only when it is idle, so a goroutine that is always runnable would block all I/O. */
export const POLL_WHILE_BUSY = `	if schedulerRounds++; schedulerRounds%roundsPerPoll == 0 {
		if !netpollinited() || !netpollAnyWaiters() {
			sched_yield() // Only calls of the host let virtual time pass.
		} else if list, delta := netpoll(0); !list.empty() {
			injectglist(&list)
			netpollAdjustWaiters(delta)
		}
	}
`;

/** Declares the runtime's function in another package. */
export const PREEMPTION_POINT = `
//go:linkname preemptionPoint runtime.preemptionPoint
func preemptionPoint(cost int64)
`;

/** The functions of sync/atomic that can poll. Locks and contexts use them too. The runtime needs the others unchanged. */
export const ATOMICS = 'Load\\w+|(?:CompareAndSwap|Swap)(?:Int|Uint)\\d+|AddInt32';

/** Renames the declarations of ATOMICS, and wraps each in a function with a preemption point. */
export function wrapAtomics(text: string): string | undefined {
  const declaration = new RegExp(`^func (${ATOMICS})\\((.*?)\\) (.*)$`, 'gm');
  if (text.search(declaration) < 0) return undefined;
  return text.replace(declaration, (whole, name: string, parameters: string, result: string) => {
    const args = parameters.split(', ').map((parameter) => parameter.split(' ')[0]);
    const body = `preemptionPoint(${COST.atomic}); return plain${name}(${args.join(', ')})`;
    return `func plain${name}(${parameters}) ${result}\n${whole} { ${body} }`;
  });
}
