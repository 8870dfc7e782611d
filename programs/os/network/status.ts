/** Classifies the statuses of HTTP and gRPC responses. */

/** The gRPC statuses that correspond to HTTP's 5xx. */
const GRPC_ERRORS: ReadonlySet<number> = new Set([2, 4, 12, 13, 14, 15]);

export const isServerError = (status: number, grpcStatus: number): boolean =>
  status >= 500 || GRPC_ERRORS.has(grpcStatus);
