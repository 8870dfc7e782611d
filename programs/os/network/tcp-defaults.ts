/** The buffer sizes and timeouts of TCP, which follow Linux's defaults. Times are in microseconds. */

/** The maximum segment size, as with segmentation offload. */
export const MAX_SEGMENT = 64 * 1024;
/** Half of the initial window limits the size of a packet on the loopback device. */
export const LOOPBACK_MSS = 32 * 1024;
export const SEND_BUFFER = 4 * 1024 * 1024;
export const RECEIVE_BUFFER = 6 * 1024 * 1024;
/** This fixed limit replaces congestion control. */
export const MAX_IN_FLIGHT = 1024 * 1024;
/** tcp_syn_retries: an unanswered attempt ends after 127 s. */
export const OPENING = { first: 1_000_000, retries: 6 };
/** tcp_retries2: a connection without acknowledgements fails after about 15 minutes. */
export const OPEN = { first: 200_000, retries: 15 };
/** tcp_orphan_retries: after the program has closed the socket, it fails after about 100 s. */
export const ORPHANED = { first: 200_000, retries: 8 };
export const LONGEST_WAIT = 120_000_000;
/** tcp_fin_timeout: how long a closed socket waits for the peer's FIN. */
export const FIN_WAIT = 60_000_000;
