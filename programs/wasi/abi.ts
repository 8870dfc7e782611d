/** The constants of WASI preview 1. */

/** The error numbers, by their POSIX names. */
// prettier-ignore
export const ERRNO = {
  EACCES: 2, EADDRINUSE: 3, EADDRNOTAVAIL: 4, EAFNOSUPPORT: 5, EAGAIN: 6, EALREADY: 7, EBADF: 8, EBUSY: 10,
  ECONNABORTED: 13, ECONNREFUSED: 14, ECONNRESET: 15, EDESTADDRREQ: 17, EEXIST: 20, EFAULT: 21, EFBIG: 22,
  EHOSTUNREACH: 23, EINPROGRESS: 26, EINTR: 27, EINVAL: 28, EIO: 29, EISCONN: 30, EISDIR: 31, ELOOP: 32, EMSGSIZE: 35,
  ENAMETOOLONG: 37, ENETUNREACH: 40, ENOENT: 44, ENOPROTOOPT: 50, ENOSPC: 51, ENOSYS: 52, ENOTCONN: 53, ENOTDIR: 54,
  ENOTEMPTY: 55, ENOTSOCK: 57, ENOTSUP: 58, ENXIO: 60, EPERM: 63, EPIPE: 64, EPROTONOSUPPORT: 66, EROFS: 69,
  ESPIPE: 70, ETIMEDOUT: 73, EXDEV: 75,
} as const;

/** Pipes have no type of their own. */
export const FileType = { unknown: 0, device: 2, directory: 3, file: 4, datagram: 5, stream: 6, link: 7 } as const;

/** The flags of a descriptor. */
export const Flag = { append: 1, dataSync: 2, nonBlocking: 4, sync: 16 } as const;

/** The name of the import module. */
export const WASI = 'wasi_snapshot_preview1';
