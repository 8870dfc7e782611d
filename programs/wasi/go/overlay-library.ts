/** Go source for the packages `net` and `os/signal`. */
import { hostImport } from './overlay-syscall.ts';

/** Replaces net/net_fake.go with the few functions that each Unix system defines for itself. */
export const NET = `package net

import (
	"os"
	"syscall"
	"unsafe"
)

${hostImport('host_address', 'result unsafe.Pointer', 'syscall.Errno')}
${hostImport('sock_set_folder', 'fd int32, path unsafe.Pointer, length int32', 'syscall.Errno')}
func sysSocket(family, sotype, proto int) (int, error) {
	s, err := socketFunc(family, sotype, proto)
	if err != nil {
		return -1, os.NewSyscallError("socket", err)
	}
	if family == syscall.AF_UNIX {
		folder, _ := syscall.Getwd()
		sock_set_folder(int32(s), unsafe.Pointer(unsafe.StringData(folder)), int32(len(folder)))
	}
	return s, os.NewSyscallError("setnonblock", syscall.SetNonblock(s, true))
}

func setOption(s, level, name, value int) error {
	return os.NewSyscallError("setsockopt", syscall.SetsockoptInt(s, level, name, value))
}

func setDefaultSockopts(s, family, sotype int, ipv6only bool) error {
	if ipv6only && family == syscall.AF_INET6 {
		setOption(s, syscall.IPPROTO_IPV6, syscall.IPV6_V6ONLY, 1)
	}
	return setOption(s, syscall.SOL_SOCKET, syscall.SO_BROADCAST, boolint(sotype == syscall.SOCK_DGRAM))
}

func setDefaultListenerSockopts(s int) error {
	return setOption(s, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1)
}

func setDefaultMulticastSockopts(s int) error { return setDefaultListenerSockopts(s) }

func setIPv4MulticastInterface(fd *netFD, ifi *Interface) error { return nil }
func setIPv6MulticastInterface(fd *netFD, ifi *Interface) error { return nil }
func setIPv6MulticastLoopback(fd *netFD, v bool) error          { return nil }
func joinIPv6Group(fd *netFD, ifi *Interface, ip IP) error      { return syscall.ENODEV }

func setIPv4MulticastLoopback(fd *netFD, v bool) error {
	return setOption(fd.pfd.Sysfd, syscall.IPPROTO_IP, syscall.IP_MULTICAST_LOOP, boolint(v))
}

func joinIPv4Group(fd *netFD, ifi *Interface, ip IP) error {
	group := &syscall.IPMreq{Multiaddr: [4]byte(ip.To4())}
	return os.NewSyscallError("setsockopt", syscall.SetsockoptIPMreq(fd.pfd.Sysfd, syscall.IPPROTO_IP, syscall.IP_ADD_MEMBERSHIP, group))
}

func ownAddress() IP {
	var a [4]byte
	host_address(unsafe.Pointer(&a))
	return IPv4(a[0], a[1], a[2], a[3])
}

func interfaceTable(index int) (found []Interface, _ error) {
	const up = FlagUp | FlagRunning
	if index == 0 || index == 1 {
		found = append(found, Interface{Index: 1, MTU: 65536, Name: "lo", Flags: up | FlagLoopback})
	}
	if index == 0 || index == 2 {
		mac := append(HardwareAddr{0x02, 0x42}, ownAddress().To4()...)
		found = append(found, Interface{Index: 2, MTU: 1500, Name: "eth0", HardwareAddr: mac, Flags: up | FlagBroadcast | FlagMulticast})
	}
	return found, nil
}

func interfaceAddrTable(ifi *Interface) (found []Addr, _ error) {
	if ifi == nil || ifi.Index == 1 {
		found = append(found, &IPNet{IP: IPv4(127, 0, 0, 1), Mask: CIDRMask(8, 32)}, &IPNet{IP: ParseIP("::1"), Mask: CIDRMask(128, 128)})
	}
	if ifi == nil || ifi.Index == 2 {
		found = append(found, &IPNet{IP: ownAddress(), Mask: CIDRMask(8, 32)})
	}
	return found, nil
}

func interfaceMulticastAddrTable(ifi *Interface) ([]Addr, error) { return nil, nil }
`;

/** Replaces os/signal/signal_unix.go. Signals arrive as bytes on a descriptor, so the runtime needs no change. */
export const SIGNALS = `package signal

import (
	"os"
	"sync"
	"syscall"
	"unsafe"
)

${hostImport('signal_fd', 'result unsafe.Pointer', 'syscall.Errno')}
//go:wasmimport orrery signal_want
func signal_want(signal, isWanted int32) syscall.Errno

const numSig = 65

var (
	caught, ignored [numSig]bool
	receiving       sync.Once
)

func receive() {
	var fd int32
	if errno := signal_fd(unsafe.Pointer(&fd)); errno != 0 {
		panic("os/signal: " + errno.Error())
	}
	syscall.SetNonblock(int(fd), true)
	file := os.NewFile(uintptr(fd), "signals")
	syscall.DeliverSignal = func(sig syscall.Signal) bool {
		if signum(sig) < 0 || !caught[sig] {
			return false
		}
		process(sig)
		return true
	}
	go func() {
		var sig [1]byte
		for {
			if _, err := file.Read(sig[:]); err != nil {
				return
			}
			process(syscall.Signal(sig[0]))
		}
	}()
}

func signum(sig os.Signal) int {
	if sig, ok := sig.(syscall.Signal); ok && sig < numSig {
		return int(sig)
	}
	return -1
}

func setHandling(sig int, isNotified, isIgnored bool) {
	if s := syscall.Signal(sig); s == 0 || s > syscall.SIGSYS || s == syscall.SIGKILL || s == syscall.SIGSTOP {
		return
	}
	receiving.Do(receive)
	caught[sig], ignored[sig] = isNotified || isIgnored, isIgnored
	if caught[sig] {
		signal_want(int32(sig), 1)
	} else {
		signal_want(int32(sig), 0)
	}
}

func enableSignal(sig int)       { setHandling(sig, true, false) }
func disableSignal(sig int)      { setHandling(sig, false, ignored[sig]) }
func ignoreSignal(sig int)       { setHandling(sig, false, true) }
func signalIgnored(sig int) bool { return ignored[sig] }
`;
