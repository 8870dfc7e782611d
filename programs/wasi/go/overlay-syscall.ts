/**
 * Go source that gives the package `syscall` the BSD socket calls, with Linux's constants. The imports of the module
 * `orrery` are implemented in programs/wasi/sockets/.
 */

/** Replaces syscall/net_fake.go. */
export const SOCKET_TYPES = `package syscall

const (
	AF_UNSPEC, AF_UNIX, AF_INET, AF_INET6                             = 0, 1, 2, 10
	SOCK_STREAM, SOCK_DGRAM, SOCK_RAW, SOCK_SEQPACKET                 = 1, 2, 3, 5
	IPPROTO_IP, IPPROTO_IPV4, IPPROTO_TCP, IPPROTO_UDP, IPPROTO_IPV6  = 0, 4, 6, 17, 41
	SOL_SOCKET, SOL_TCP, SOMAXCONN                                    = 1, 6, 128
	SO_REUSEADDR, SO_TYPE, SO_ERROR, SO_BROADCAST, SO_SNDBUF          = 2, 3, 4, 6, 7
	SO_RCVBUF, SO_KEEPALIVE, SO_LINGER, SO_REUSEPORT                  = 8, 9, 13, 15
	TCP_NODELAY, TCP_KEEPIDLE, TCP_KEEPINTVL, TCP_KEEPCNT             = 1, 4, 5, 6
	IP_TOS, IP_TTL, IP_MULTICAST_TTL, IP_MULTICAST_LOOP               = 1, 2, 33, 34
	IP_ADD_MEMBERSHIP, IP_DROP_MEMBERSHIP, IPV6_V6ONLY                = 35, 36, 26
	MSG_PEEK, MSG_TRUNC, MSG_DONTWAIT                                 = 2, 32, 64
	SHUT_RD, SHUT_WR, SHUT_RDWR                                       = 1, 2, 3
	F_DUPFD_CLOEXEC, SYS_FCNTL                                        = 1, 500
)

type Sockaddr any

type SockaddrInet4 struct {
	Port int
	Addr [4]byte
}

type SockaddrInet6 struct {
	Port   int
	ZoneId uint32
	Addr   [16]byte
}

type SockaddrUnix struct{ Name string }

type Linger struct{ Onoff, Linger int32 }

type IPMreq struct{ Multiaddr, Interface [4]byte }
`;

/** Declares a function of the host. Go 1.23 allows no pointer type other than `unsafe.Pointer`. */
export const hostImport = (name: string, parameters: string, result = 'Errno', module = 'orrery'): string =>
  `//go:wasmimport ${module} ${name}\n//go:noescape\nfunc ${name}(${parameters}) ${result}\n`;

/** Replaces syscall/net_wasip1.go. */
export const SOCKET_CALLS = `package syscall

import "unsafe"

${hostImport('sock_accept', 'fd int32, flags uint32, result unsafe.Pointer', 'Errno', 'wasi_snapshot_preview1')}
${hostImport('sock_shutdown', 'fd int32, how uint32', 'Errno', 'wasi_snapshot_preview1')}
${hostImport('sock_open', 'family, kind int32, result unsafe.Pointer')}
${hostImport('sock_bind', 'fd int32, address unsafe.Pointer')}
${hostImport('sock_listen', 'fd int32')}
${hostImport('sock_connect', 'fd int32, address unsafe.Pointer')}
${hostImport('sock_name', 'fd, isPeer int32, result unsafe.Pointer')}
${hostImport('sock_get_option', 'fd, level, name int32, result unsafe.Pointer')}
${hostImport('sock_set_option', 'fd, level, name, value int32')}
${hostImport('sock_recv_from', 'fd int32, data unsafe.Pointer, size, flags int32, from, length unsafe.Pointer')}
${hostImport('sock_send_to', 'fd int32, data unsafe.Pointer, size int32, to, length unsafe.Pointer')}
${hostImport('host_name', 'data unsafe.Pointer, size int32, length unsafe.Pointer')}
${hostImport('process_id', '', 'int32')}

// Names that code for Linux uses. As on Linux, O_NONBLOCK and O_NOCTTY have no effect on a regular file.
const (
	O_DSYNC, O_RSYNC, O_NONBLOCK, O_NOCTTY = O_SYNC, O_SYNC, 04000, 0
	SIGIO, SIGIOT, SIGCLD                  = SIGPOLL, SIGABRT, SIGCHLD
)

// A blocking read would stop every goroutine. The package os sees the flag and uses the poller.
func init() { SetNonblock(Stdin, true) }

// DeliverSignal is set by os/signal. It reports whether the program handles or ignores the signal.
var DeliverSignal = func(Signal) bool { return false }

func hostName() (string, error) {
	var name [256]byte
	var length int32
	errno := host_name(unsafe.Pointer(&name), int32(len(name)), unsafe.Pointer(&length))
	return string(name[:length]), errnoErr(errno)
}

// hostAddress holds an IP address or a path. The family AF_UNSPEC means that there is no address.
type hostAddress struct {
	family, port uint16
	length       uint32
	data         [108]byte
}

func (a *hostAddress) set(sa Sockaddr) error {
	var port int
	var data []byte
	switch sa := sa.(type) {
	case nil:
	case *SockaddrInet4:
		a.family, port, data = AF_INET, sa.Port, sa.Addr[:]
	case *SockaddrInet6:
		a.family, port, data = AF_INET6, sa.Port, sa.Addr[:]
	case *SockaddrUnix:
		a.family, data = AF_UNIX, []byte(sa.Name)
	default:
		return EAFNOSUPPORT
	}
	if port < 0 || port > 0xffff || len(data) >= len(a.data) {
		return EINVAL
	}
	a.port, a.length = uint16(port), uint32(copy(a.data[:], data))
	return nil
}

func (a *hostAddress) get() Sockaddr {
	switch a.family {
	case AF_INET:
		return &SockaddrInet4{Port: int(a.port), Addr: [4]byte(a.data[:4])}
	case AF_INET6:
		return &SockaddrInet6{Port: int(a.port), Addr: [16]byte(a.data[:16])}
	case AF_UNIX:
		return &SockaddrUnix{Name: string(a.data[:a.length])}
	}
	return nil
}

func Socket(family, kind, proto int) (int, error) {
	fd := int32(-1)
	errno := sock_open(int32(family), int32(kind), unsafe.Pointer(&fd))
	return int(fd), errnoErr(errno)
}

func Bind(fd int, sa Sockaddr) error {
	var a hostAddress
	if err := a.set(sa); err != nil {
		return err
	}
	return errnoErr(sock_bind(int32(fd), unsafe.Pointer(&a)))
}

func Connect(fd int, sa Sockaddr) error {
	var a hostAddress
	if err := a.set(sa); err != nil {
		return err
	}
	return errnoErr(sock_connect(int32(fd), unsafe.Pointer(&a)))
}

func Listen(fd, backlog int) error { return errnoErr(sock_listen(int32(fd))) }

func Accept(fd int) (int, Sockaddr, error) {
	var accepted int32
	if errno := sock_accept(int32(fd), 0, unsafe.Pointer(&accepted)); errno != 0 {
		return -1, nil, errnoErr(errno)
	}
	peer, _ := Getpeername(int(accepted))
	return int(accepted), peer, nil
}

func Shutdown(fd, how int) error { return errnoErr(sock_shutdown(int32(fd), uint32(how))) }

func socketName(fd int, isPeer int32) (Sockaddr, error) {
	var a hostAddress
	errno := sock_name(int32(fd), isPeer, unsafe.Pointer(&a))
	return a.get(), errnoErr(errno)
}

func Getsockname(fd int) (Sockaddr, error) { return socketName(fd, 0) }
func Getpeername(fd int) (Sockaddr, error) { return socketName(fd, 1) }

func Recvmsg(fd int, p, oob []byte, flags int) (n, oobn, recvflags int, from Sockaddr, err error) {
	var a hostAddress
	var length int32
	data := unsafe.Pointer(unsafe.SliceData(p))
	errno := sock_recv_from(int32(fd), data, int32(len(p)), int32(flags), unsafe.Pointer(&a), unsafe.Pointer(&length))
	if int(length) > len(p) {
		recvflags = MSG_TRUNC
	}
	return min(int(length), len(p)), 0, recvflags, a.get(), errnoErr(errno)
}

func Recvfrom(fd int, p []byte, flags int) (n int, from Sockaddr, err error) {
	n, _, _, from, err = Recvmsg(fd, p, nil, flags)
	return
}

func SendmsgN(fd int, p, oob []byte, to Sockaddr, flags int) (int, error) {
	var a hostAddress
	var length int32
	if err := a.set(to); err != nil {
		return 0, err
	}
	errno := sock_send_to(int32(fd), unsafe.Pointer(unsafe.SliceData(p)), int32(len(p)), unsafe.Pointer(&a), unsafe.Pointer(&length))
	return int(length), errnoErr(errno)
}

func Sendto(fd int, p []byte, flags int, to Sockaddr) error {
	_, err := SendmsgN(fd, p, nil, to, flags)
	return err
}

func GetsockoptInt(fd, level, name int) (int, error) {
	var value int32
	errno := sock_get_option(int32(fd), int32(level), int32(name), unsafe.Pointer(&value))
	return int(value), errnoErr(errno)
}

func SetsockoptInt(fd, level, name, value int) error {
	return errnoErr(sock_set_option(int32(fd), int32(level), int32(name), int32(value)))
}

func SetsockoptLinger(fd, level, name int, l *Linger) error {
	if l.Onoff == 0 {
		return SetsockoptInt(fd, level, name, -1)
	}
	return SetsockoptInt(fd, level, name, int(l.Linger))
}

func SetsockoptInet4Addr(fd, level, name int, a [4]byte) error {
	return SetsockoptInt(fd, level, name, int(a[0])<<24|int(a[1])<<16|int(a[2])<<8|int(a[3]))
}

func SetsockoptIPMreq(fd, level, name int, mreq *IPMreq) error {
	return SetsockoptInet4Addr(fd, level, name, mreq.Multiaddr)
}

func StopIO(fd int) error                    { return ENOSYS }
func SetReadDeadline(fd int, t int64) error  { return ENOSYS }
func SetWriteDeadline(fd int, t int64) error { return ENOSYS }
`;

const datagramCalls = (version: 4 | 6): string => `
func RecvmsgInet${version}(fd int, p, oob []byte, flags int, from *syscall.SockaddrInet${version}) (int, int, int, error) {
	n, oobn, recvflags, sa, err := syscall.Recvmsg(fd, p, oob, flags)
	if sa, ok := sa.(*syscall.SockaddrInet${version}); ok {
		*from = *sa
	}
	return n, oobn, recvflags, err
}

func RecvfromInet${version}(fd int, p []byte, flags int, from *syscall.SockaddrInet${version}) (int, error) {
	n, _, _, err := RecvmsgInet${version}(fd, p, nil, flags, from)
	return n, err
}

func SendmsgNInet${version}(fd int, p, oob []byte, to *syscall.SockaddrInet${version}, flags int) (int, error) {
	if to == nil {
		return syscall.SendmsgN(fd, p, oob, nil, flags)
	}
	return syscall.SendmsgN(fd, p, oob, to, flags)
}

func SendtoInet${version}(fd int, p []byte, flags int, to *syscall.SockaddrInet${version}) error {
	return syscall.Sendto(fd, p, flags, to)
}
`;

/** Replaces internal/syscall/unix/net_wasip1.go. */
export const DATAGRAM_CALLS = `package unix

import "syscall"
${datagramCalls(4)}${datagramCalls(6)}`;

/** Linux's messages, where they differ from Go's for wasip1 in more than the first letter. Libraries match on them. */
export const LINUX_MESSAGES: Readonly<Record<string, string>> = {
  EADDRNOTAVAIL: 'cannot assign requested address',
  EAFNOSUPPORT: 'address family not supported by protocol',
  EAGAIN: 'resource temporarily unavailable',
  EALREADY: 'operation already in progress',
  EBADF: 'bad file descriptor',
  EBADMSG: 'bad message',
  ECANCELED: 'operation canceled',
  ECONNABORTED: 'software caused connection abort',
  EDEADLK: 'resource deadlock avoided',
  EDOM: 'numerical argument out of domain',
  EDQUOT: 'disk quota exceeded',
  EHOSTUNREACH: 'no route to host',
  EILSEQ: 'invalid or incomplete multibyte or wide character',
  EINPROGRESS: 'operation now in progress',
  EIO: 'input/output error',
  EISCONN: 'transport endpoint is already connected',
  ELOOP: 'too many levels of symbolic links',
  ENETDOWN: 'network is down',
  ENFILE: 'too many open files in system',
  ENOLCK: 'no locks available',
  ENOLINK: 'link has been severed',
  ENOMEM: 'cannot allocate memory',
  ENOTCONN: 'transport endpoint is not connected',
  ENOTSUP: 'operation not supported',
  ENOTTY: 'inappropriate ioctl for device',
  EPROTONOSUPPORT: 'protocol not supported',
  ERANGE: 'numerical result out of range',
  EXDEV: 'invalid cross-device link',
};
