/** Active expiry. Redis looks for expired keys `hz` times a second; this timer runs only at the ticks that find one. */
import type { RedisServer } from './server.ts';

export class ActiveExpiry {
  private readonly server: RedisServer;
  private timer: { readonly at: number; readonly cancel: () => void } | undefined;
  /** DEBUG SET-ACTIVE-EXPIRE changes it. */
  isEnabled = true;
  /** The milliseconds by which restores of a saved state have delayed every expiry. */
  postponement = 0;

  constructor(server: RedisServer) {
    this.server = server;
  }

  /** Makes sure that a cycle runs at the first tick after `expiry`. */
  schedule(expiry: number): void {
    const { server } = this;
    if (server.isReplica || !this.isEnabled || (this.timer !== undefined && this.timer.at <= expiry)) return;
    const period = Math.floor(1_000 / Math.min(500, Math.max(1, server.config.number('hz'))));
    // The wall clock can jump, so a distant expiry is checked again every ten seconds.
    const due = Math.min(Math.max(expiry, server.now), server.now + 10_000);
    const at = (Math.floor(due / period) + 1) * period;
    if (this.timer !== undefined && this.timer.at <= at) return;
    this.timer?.cancel();
    this.timer = { at, cancel: server.after(at - server.now, () => this.cycle()) };
  }

  /** Schedules the next cycle, after expiry has been off. */
  resume(): void {
    for (const { expiries } of this.server.databases) {
      const first = expiries.first();
      if (first !== undefined) this.schedule(first.score);
    }
  }

  private cycle(): void {
    const { server } = this;
    this.timer = undefined;
    if (server.isReplica || !this.isEnabled || server.pause !== undefined) return;
    for (const db of server.databases) {
      const { expiries } = db;
      for (let first = expiries.first(); first !== undefined && first.score < server.now; first = expiries.first()) {
        db.drop(first.member, 'expired');
        server.effects.commit();
      }
    }
    this.resume();
  }
}
